package import Agents
internal import Linux

/// Tells whether an OCF resource is the instance that its package's unit starts, rather than a second one.
package enum PackagedService {
    /// The parameters with which the stock agents select an instance.
    private static let selectors = [
        "config", "configfile", "conffile", "config_dir", "named_config", "datadir", "pgdata",
    ]
    /// What the packages of Debian and Red Hat use.
    private static let defaults: Set = [
        "/etc/apache2/apache2.conf", "/etc/httpd/conf/httpd.conf", "/etc/nginx/nginx.conf", "/etc/my.cnf",
        "/etc/mysql/my.cnf", "/var/lib/mysql", "/etc/redis.conf", "/etc/redis/redis.conf", "/etc/named.conf",
        "/etc/bind/named.conf", "/etc/dhcp/dhcpd.conf", "/etc/postfix", "/etc/vsftpd.conf", "/etc/vsftpd/vsftpd.conf",
        "/var/lib/pgsql/data",
    ]

    package static func isMeant(by parameters: [String: String], of agent: AgentReference) -> Bool {
        guard !agent.competingUnits.isEmpty else { return false }
        let known = agent.competingUnits == ["postgresql"] ? defaults.union(pathsOfOnlyDatabase) : defaults
        return selectors.compactMap { parameters[$0] }.allSatisfy { known.contains(normalizedPath($0)) }
    }

    /// Debian's unit starts all of a host's instances, so it competes only with a resource that is the only one.
    private static var pathsOfOnlyDatabase: [String] {
        let top = "/etc/postgresql"
        let instances = Directory.names(in: top).flatMap { release in
            Directory.names(in: "\(top)/\(release)").map { "\(release)/\($0)" }
        }
        guard instances.count == 1 else { return [] }
        return ["/var/lib/postgresql/\(instances[0])", "\(top)/\(instances[0])/postgresql.conf"]
    }
}
