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
