internal import Agents
internal import CorosyncConf
internal import Glibc
internal import Linux

extension PacemakerEnvironment {
    /// The environment variables that agents inherit from /etc/default/pacemaker and /etc/sysconfig/pacemaker, as they
    /// do under Pacemaker. For example, administrators use these files to set an HTTP proxy for cloud fence agents.
    ///
    /// Agents do not inherit the rest of the daemon's environment, such as the address of systemd's notification
    /// socket.
    var inherited: [AgentInvocation.Variable] {
        let files = ["default", "sysconfig"].flatMap { ["/etc/\($0)/sbd", "/etc/\($0)/pacemaker"] }.compactMap {
            try? File.read($0, limit: 1 << 20)
        }
        // The values come from the environment, because the service manager has already applied its quoting rules.
        let variables = files.flatMap { Self.nonPacemakerNames(in: String(decoding: $0, as: UTF8.self)) }.compactMap {
            name in
            getenv(name).map { AgentInvocation.Variable(name, String(cString: $0)) }
        }
        return variables + (logging.debug == .off ? [] : [AgentInvocation.Variable("HA_debug", "1")])
    }

    /// Returns the names of the variables that the text of an environment file sets, except those that start with
    /// `PCMK_`.
    static func nonPacemakerNames(in text: String) -> [String] {
        text.split(separator: "\n").compactMap { line in
            let rest = line.drop(while: \.isWhitespace)
            let name = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
            let isSet = !name.isEmpty && rest.dropFirst(name.count).drop(while: \.isWhitespace).first == "="
            return isSet && !name.hasPrefix("PCMK_") ? String(name) : nil
        }
    }
}
