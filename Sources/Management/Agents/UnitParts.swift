/// Tells which other units run as part of a systemd unit, so that the cluster answers for them too.
///
/// - Source: systemd.unit(5), "Mapping of unit properties to their inverses".
package enum UnitParts {
    private static let starting = ["Wants", "Requires", "BindsTo", "Upholds"]
    private static let stopping = ["ConsistsOf", "BoundBy", "RequiredBy"]
    /// The properties that `direct` asks for.
    package static let properties = starting + stopping + ["Triggers"]

    /// Returns the units that a unit both starts and stops, as a wrapper does, and those that it triggers, as a timer does.
    ///
    /// - Parameter units: Returns the names in one of the unit's properties.
    package static func direct(_ units: (_ property: String) -> [String]) -> [String] {
        let stopped = Set(stopping.flatMap(units))
        let parts = starting.flatMap(units).filter(stopped.contains) + units("Triggers")
        return Set(parts).filter { !isVitalUnit($0) }.sorted()
    }
}

/// Returns whether a node needs a unit to run, to be administered, or to be part of the cluster.
package func isVitalUnit(_ unit: String) -> Bool {
    let access = ["ssh", "sshd", "dropbear", "getty", "serial-getty", "polkit", "sssd", "nslcd", "tailscaled"]
    let network = ["networking", "network", "ifup", "NetworkManager", "firewalld", "nftables", "ufw"]
    let cluster = ["lockstep", "lockstepd", "lockstep-web", "corosync", "corosync-qdevice", "pacemaker", "sbd", "dbus"]
    let name = String(unit.prefix { $0 != "@" && $0 != "." })
    return (access + network + cluster).contains(name) || unit.hasPrefix("systemd-")
}
