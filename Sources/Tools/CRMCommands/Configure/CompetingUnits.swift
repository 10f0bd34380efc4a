internal import APIClient
package import Agents
internal import Applications
internal import CRMSyntax
package import CommandSession
internal import ToolSupport
internal import XMLTree

// A service that the cluster manages must not also be started by systemd, or it would run on the wrong nodes.

extension AgentReference {
    /// The systemd units that start the same service as this agent, under the names that distributions use.
    package var competingUnits: [String] {
        switch standard {
        case .systemd, .service, .lsb: [type]
        case .ocf: Self.units[type] ?? []
        default: []
        }
    }

    private static let units = [
        "apache": ["apache2", "httpd"], "nginx": ["nginx"], "mysql": ["mariadb", "mysql", "mysqld"],
        "mariadb": ["mariadb"], "galera": ["mariadb", "mysql", "mysqld"], "pgsql": ["postgresql"],
        "pgsqlms": ["postgresql"], "redis": ["redis-server", "redis"], "named": ["named", "bind9"],
        "dhcpd": ["isc-dhcp-server", "dhcpd"], "nfsserver": ["nfs-server"], "postfix": ["postfix"],
        "rabbitmq-cluster": ["rabbitmq-server"], "rabbitmq-server-ha": ["rabbitmq-server"], "vsftpd": ["vsftpd"],
    ]
}

extension ConfigurationDraft {
    /// The agents of the configured resources.
    package var agents: [AgentReference] {
        resourceIDs.compactMap(resource).filter { $0.name == "primitive" }.compactMap(agent)
    }

    /// The systemd units that start the same services as the configured resources.
    package var competingUnits: [String] { agents.flatMap(\.competingUnits).uniqued }
}

/// The units on this host that systemd would start at boot, although the cluster starts their service.
package struct CompetingUnits {
    private let session: Session

    package init(_ session: Session) { self.session = session }

    /// Returns a warning for each unit that is enabled at boot on this host, and competes with one of these OCF agents. The
    /// nodes disable the units of the other classes themselves.
    package func warnings(about agents: [AgentReference?]) -> [String] {
        let units = agents.flatMap { $0?.standard == .ocf ? $0?.competingUnits ?? [] : [] }.uniqued
        guard !units.isEmpty, hasServiceManager(session), session.place == .cluster else { return [] }
        return units.filter(isEnabledAtBoot).map {
            "\($0) is started both by systemd at boot and by the cluster. On every node, run: systemctl disable \($0)"
        }
    }

    /// Returns whether systemd starts the unit at boot. It checks the output of `systemctl is-enabled`, whose exit
    /// status is also 0 for static and alias units, which cannot be disabled.
    private func isEnabledAtBoot(_ unit: String) -> Bool {
        runShellLine("[ \"$(systemctl is-enabled \"$1\" 2>/dev/null)\" = enabled ]", unit)
    }

    /// Disables units on this host, and also stops them if `alsoStop` is true.
    ///
    /// - Returns: The units that were enabled.
    @discardableResult package func disable(_ units: [String], alsoStop: Bool) -> [String] {
        let found = units.filter(isEnabledAtBoot)
        for unit in found {
            guard (try? disableAtBoot(unit, alsoStop: alsoStop)) == true else {
                session.console.warning(
                    "\(unit) still starts at boot. To disable it, run: systemctl disable --now \(unit)")
                continue
            }
            session.console.note("disabled \(unit) in systemd because the cluster now starts it")
        }
        return found
    }
}
