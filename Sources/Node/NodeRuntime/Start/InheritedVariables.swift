internal import Agents
internal import ClusterConfiguration
internal import Glibc

extension IncumbentVariables {
    /// What agents inherit of /etc/default/pacemaker and /etc/sysconfig/pacemaker, as under Pacemaker: people keep proxies for the fence
    /// agents of clouds there. The rest of the daemon's environment, such as its line to the service manager, is not for agents.
    var inherited: [AgentInvocation.Variable] {
        let files = ["/etc/default/pacemaker", "/etc/sysconfig/pacemaker"].compactMap {
            try? FileAccess.read($0, limit: 1 << 20)
        }
        // The service manager has read the values, with all its rules for quotes.
        let variables = files.flatMap { Self.foreignNames(in: String(decoding: $0, as: UTF8.self)) }.compactMap {
            name in
            getenv(name).map { AgentInvocation.Variable(name, String(cString: $0)) }
        }
        return variables + (logging.debug == .off ? [] : [AgentInvocation.Variable("HA_debug", "1")])
    }

    /// The variables that such a file sets, but for Pacemaker's own.
    static func foreignNames(in text: String) -> [String] {
        text.split(separator: "\n").compactMap { line in
            let rest = line.drop(while: \.isWhitespace)
            let name = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
            let isSet = !name.isEmpty && rest.dropFirst(name.count).drop(while: \.isWhitespace).first == "="
            return isSet && !name.hasPrefix("PCMK_") ? String(name) : nil
        }
    }
}
