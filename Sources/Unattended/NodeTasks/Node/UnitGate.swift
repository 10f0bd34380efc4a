internal import APIMessages
internal import Agents
internal import Basics
internal import CIBReading
internal import Glibc
internal import Linux
internal import NodeSupport
internal import ResourceHost
internal import XMLTree

/// The drop-in that keeps a unit from starting without its `StartGrant` or its mounts, no matter what asks for the start.
///
/// It is in /etc, because it must hold at boot and while the daemon is down. Each readiness check brings all gates up to date,
/// and `packaging/remove-gates` deletes them when Lockstep leaves the host.
///
/// - Source: docs/reference/systemd-resources.md, "The gate".
package struct UnitGate: Equatable {
    private static let directory = "/etc/systemd/system"
    private static let heading = "# Lockstep manages this unit as the resource "
    private static let mountSetting = "AssertPathIsMountPoint="
    /// It is locked during an update, and is not empty while systemd has yet to load a change.
    private static let marker = "/run/lockstep/gates.lock"

    package let unit: String
    package let resource: String

    private var path: String { "\(Self.directory)/\(unit).d/\(StartGrant.gateFileName)" }

    /// The gates on this node.
    package static var installed: [UnitGate] {
        Directory.names(in: directory).filter { $0.hasSuffix(".d") }.compactMap { name in
            let unit = String(name.dropLast(2))
            return (try? File.readText(UnitGate(unit: unit, resource: "").path, limit: 1 << 16)).map {
                UnitGate(unit: unit, resource: String($0.prefix { $0 != "\n" }.dropFirst(heading.count).dropLast()))
            }
        }
    }

    /// Returns whether a resource of the class `systemd` with these meta-attributes has a gate.
    package static func isWanted(meta: [String: String]) -> Bool {
        Bool(flagText: meta["start-gate"] ?? "") ?? (meta[DataPolicy.attribute] != nil)
    }

    /// Returns a mount point that the gate asserts, and that has nothing mounted.
    package var missingMount: String? {
        let lines = (try? File.readText(path, limit: 1 << 16))?.split(separator: "\n") ?? []
        return unmounted(
            lines.filter { $0.hasPrefix(Self.mountSetting) }.map { String($0.dropFirst(Self.mountSetting.count)) }
        ).first
    }

    /// Starts the unit on this node with a grant, which stays until the cluster stops it or finds it stopped.
    ///
    /// - Parameter revokeOthers: Takes the other nodes' grants. This node has its own by then, so of two nodes that do this at
    ///   once, at least one loses it before its start.
    package func forceStart(revokeOthers: () throws -> Void) throws {
        let grant = StartGrant(of: unit)
        grant.give()
        do {
            try revokeOthers()
            try systemctl(["start", "--", unit], limit: UnitOperation.longestTimeout)
        } catch {
            if LocalUnits.state(of: unit)?.isAtRest == true { grant.revoke() }
            throw error
        }
    }

    /// Writes and removes gates to match the configuration.
    ///
    /// - Returns: The node as it was read, and a finding for each gate that could not be changed.
    static func update(_ local: LocalNode) throws(CommandFailure) -> (node: NodeView, findings: [NodeFinding]) {
        guard local.hasServiceManager else { return (try NodeView(local), []) }
        // Reading the configuration under the lock keeps a slow check from undoing a later one.
        let lock = open(marker, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        defer { close(lock) }
        flock(lock, LOCK_EX)
        let node = try NodeView(local)
        let primitives = node.reader.primitives()
        let gated = primitives.compactMap { each -> (gate: UnitGate, mounts: [String])? in
            guard let agent = AgentReference(of: each.element), agent.standard == .systemd, agent.isWellFormed,
                each.ancestors.last?.name != "bundle", !agent.unitName.contains("@."), isWanted(meta: each.meta)
            else { return nil }
            return (UnitGate(unit: agent.unitName, resource: each.id), each.requiredMounts)
        }
        let running = primitives.filter { $0.element["class"] == "systemd" && node.active.contains($0.id) }
        node.units.read(
            running: running.prefix(200).compactMap { AgentReference(of: $0.element)?.unitName }, version: node.version)
        node.units.read(gated.map(\.gate.unit))
        var wanted = Dictionary(installed.map { ($0.unit, (gate: $0, text: String?.none)) }) { $1 }
        let present = Set(wanted.keys)
        let managed = Set(primitives.compactMap { AgentReference(of: $0.element)?.unitName })
        for (gate, mounts) in gated {
            // The sockets, paths and timers that start a unit follow it, unless they are resources themselves.
            let triggers = node.units.triggers(of: gate.unit).filter {
                !managed.contains($0) && (present.contains($0) || node.units[$0]?["UnitFileState"] == "enabled")
            }
            // The daemon checks the mounts too, so a name that systemd would misread can be left out.
            let checked = mounts.filter { $0.hasPrefix("/") && !$0.utf8.contains(where: "%\\\n\r".utf8.contains) }
            wanted[gate.unit] = (gate, gate.text(triggers.map { "Wants=\($0)" } + checked.map { mountSetting + $0 }))
            for unit in triggers {
                wanted[unit] = (UnitGate(unit: unit, resource: gate.resource), gate.text(["PartOf=\(gate.unit)"]))
            }
        }
        var findings: [NodeFinding] = []
        func report(_ gate: UnitGate, _ cause: String) {
            let detail = "the gate of \(gate.unit) cannot be updated (\(cause))"
            findings.append(NodeFinding(subject: gate.resource, kind: .obstacle, detail: printable(detail)))
        }
        for (gate, text) in wanted.values {
            let old = try? File.readText(gate.path, limit: 1 << 16)
            guard old != text else { continue }
            do { try StoredFormat.gate.requireReadable(wordIn: old ?? "", of: gate.path) } catch {
                report(gate, error.description)
                continue
            }
            ftruncate(lock, 1)
            do { try gate.replace(with: text) } catch { report(gate, error.description) }
        }
        guard lseek(lock, 0, SEEK_END) != 0, findings.count < max(wanted.count, 1) else { return (node, findings) }
        do {
            try systemctl(["daemon-reload"])
            ftruncate(lock, 0)
        } catch { for (gate, _) in wanted.values.prefix(1) { report(gate, error.message) } }
        return (node, findings)
    }

    /// Keeps the boot from asking for a unit and its triggers. Where the unit may not run, the triggers are stopped.
    static func disarm(_ unit: String, _ local: LocalNode) throws(CommandFailure) {
        let triggers = try update(local).node.units.triggers(of: unit).filter(installed.map(\.unit).contains)
        try removeBootLinks(of: [unit] + triggers)
        if !triggers.isEmpty, !fileExists(StartGrant(of: unit).path) { try systemctl(["stop", "--"] + triggers) }
    }

    private func replace(with text: String?) throws(SystemCallFailure) {
        let parent = parentDirectory(of: path)
        guard let text else {
            guard unlink(path) == 0 else { throw .latest("cannot delete \(path)") }
            rmdir(parent)
            return
        }
        if mkdir(parent, 0o755) == 0 {
            // systemd warns about a drop-in that other users cannot read, whatever the umask.
            chmod(parent, 0o755)
            try Directory.sync(containing: parent)
        }
        try File.replace(path, with: Array(text.utf8), permissions: .exactly(0o644))
    }

    private func text(_ settings: [String]) -> String {
        """
        \(Self.heading)\(resource).
        # So that it never runs twice, it starts only where the cluster has started it.
        #   To see where it is running:   lockstep status
        #   To move it to another node:   lockstep resource move \(resource) NODE
        #   To start it in an emergency:  lockstep resource force-start \(resource)
        # \(StoredFormat.gate.word)
        \((["[Unit]"] + settings).joined(separator: "\n"))
        AssertPathExists=\(StartGrant(of: unit).path)

        """
    }
}
