internal import Agents
internal import CorosyncConf
internal import Glibc

extension PacemakerEnvironment {
    /// The environment variables that agents inherit from /etc/default/pacemaker and /etc/sysconfig/pacemaker, as they
    /// do under Pacemaker. For example, administrators use these files to set an HTTP proxy for cloud fence agents.
    ///
    /// Agents do not inherit the rest of the daemon's environment, such as the address of systemd's notification
    /// socket.
    var inherited: [AgentInvocation.Variable] {
        let variables = EnvironmentFile.installed.flatMap(\.names).filter { !$0.hasPrefix("PCMK_") }.compactMap {
            name in
            getenv(name).map { AgentInvocation.Variable(name, String(cString: $0)) }
        }
        return variables + (logging.debug == .off ? [] : [AgentInvocation.Variable("HA_debug", "1")])
    }
}
