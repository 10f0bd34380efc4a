internal import Basics

// The `witness` section.
extension SettingsReader {
    /// Reads the section. `settings` must already contain all other sections.
    mutating func readWitness(_ section: ConfigurationSection, _ settings: ClusterSettings) -> WitnessSettings? {
        var reader = SectionReader(section, file: file)
        defer { problems += reader.finish() }
        func fail(_ key: String, _ message: String) { reader.report(.error, at: reader.line(of: key), message) }
        let (address, directory, id) = (reader.text("address"), reader.text("directory"), reader.text("id"))
        let port = reader.integer("port", in: 1...65535).map { UInt16($0) } ?? WitnessSettings.defaultPort
        let device = reader.text("watchdog_device") ?? WitnessSettings.defaultWatchdogDevice
        let timeout = reader.integer("watchdog_timeout", in: WitnessSettings.watchdogTimeouts)
        for (key, path) in [("directory", directory), ("watchdog_device", device)] where path?.hasPrefix("/") == false {
            fail(key, "\(key) must be an absolute path, not '\(path ?? "")'")
        }
        if let conflict = Self.conflictWithWitness(settings) { fail("", "a witness \(conflict)") }
        if settings.totem.consensus != nil {
            reader.report(
                .warning, at: reader.line(of: ""),
                "with a witness, consensus does not help the cluster to survive a network outage; raise token instead")
        }
        guard let id, WitnessSettings.isValid(id: id) else {
            fail("id", "the witness section needs an id of 1 to 64 letters, digits, hyphens and underscores")
            return nil
        }
        guard (address == nil) != (directory == nil) else {
            fail("address", "the witness section needs either address or directory")
            return nil
        }
        var witness = WitnessSettings(
            location: address.map { .server(host: $0, port: port) } ?? .directory(directory ?? ""), id: id)
        witness.watchdogDevice = device
        witness.watchdogTimeout = timeout.map { .seconds($0) }
        return witness
    }

    private static func conflictWithWitness(_ settings: ClusterSettings) -> String? {
        if settings.nodes.count != 2 || settings.nodes.contains(where: { $0.votes != 1 }) {
            return "requires exactly two nodes with one vote each. To remove it, run: crm fencing remove witness"
        }
        if settings.quorum.device != nil { return "cannot be combined with a quorum device" }
        if settings.quorum.provider == nil || !settings.quorum.isTwoNode {
            return "requires 'provider: corosync_votequorum' and 'two_node: 1' in the quorum section"
        }
        if settings.resources.watchdogDevice != nil {
            return "operates the watchdog itself, so it cannot be combined with resources.watchdog_device"
        }
        if settings.lockstep.messaging == .corosync || !settings.lockstep.runsResourceManager {
            return "requires Lockstep's own messaging layer and resource manager"
        }
        return nil
    }
}
