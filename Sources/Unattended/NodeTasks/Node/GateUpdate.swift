internal import APIMessages
internal import Agents
internal import Basics
internal import CIBReading
internal import Glibc
internal import Linux
internal import NodeSupport
internal import ResourceHost

/// Brings this node's gates and its `MountOrder` up to date with the configuration. The daemon asks for that whenever it
/// has taken charge of a unit, and each readiness check repeats it.
struct GateUpdate {
    /// It is locked during an update, and is not empty while systemd has yet to load a change.
    private static let marker = "/run/lockstep/gates.lock"

    /// The node as it was read.
    let node: NodeView
    /// One for each file that could not be changed, and for each start that a gate will refuse.
    private(set) var findings: [NodeFinding] = []
    private var idleTriggers: [String: [String]] = [:]

    init(_ local: LocalNode) throws(CommandFailure) {
        guard local.hasServiceManager else {
            node = try NodeView(local)
            return
        }
        // Reading the configuration under the lock keeps a slow update from undoing a later one.
        let lock = open(Self.marker, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        defer { close(lock) }
        flock(lock, LOCK_EX)
        node = try NodeView(local)
        let (primitives, installed) = (node.reader.primitives(), UnitGate.installed)
        let present = Set(installed.map(\.unit))
        let plan = GatePlan(node, primitives, agents: .ofLocalHost(root: local.root), present: present)

        let obsolete = installed.filter {
            plan.gates[$0.unit] == nil && !plan.missingUnits.contains($0.openers.first ?? "")
        }
        let gates = plan.gates.values.sorted { $0.unit < $1.unit } + obsolete
        for gate in gates {
            if let cause = Self.write(plan.gates[gate.unit]?.text, to: gate.file, lock: lock) { report(gate, cause) }
        }
        for (file, text) in MountOrder.dropIns(for: primitives, node) {
            guard let cause = Self.write(text, to: file, lock: lock),
                let user = primitives.first(where: { !$0.requiredMounts.isEmpty }) ?? primitives.first
            else { continue }
            report(user.id, "its mounts cannot be ordered before \(file.unit) (\(cause))")
        }
        if lseek(lock, 0, SEEK_END) != 0, findings.count < max(gates.count, 1) {
            do {
                try systemctl(["daemon-reload"])
                ftruncate(lock, 0)
            } catch { for gate in gates.prefix(1) { report(gate, error.message) } }
        }
        if findings.isEmpty { disableAtBoot(plan, new: Set(plan.gates.keys).subtracting(present)) }
        findings += plan.findings
        idleTriggers = plan.idleTriggers
    }

    /// Stops the triggers that were active before they had a gate, where their unit may not run. Such a socket would accept
    /// clients and never serve them. A start of the unit must not come in between, so the cluster has to be idle.
    func stopIdleTriggers() {
        for (unit, triggers) in idleTriggers {
            let active = triggers.filter { LocalUnits.state(of: $0)?.isAtRest == false }
            guard !active.isEmpty, !StartGrant(of: unit).isGiven else { continue }
            try? systemctl(["stop", "--"] + active)
        }
    }

    /// Keeps the boot from asking for a unit and its triggers. Where the unit may not run, the triggers are stopped.
    func disarm(_ unit: String) throws(CommandFailure) {
        let triggers = node.units.names(in: ["TriggeredBy"], of: unit).filter(UnitGate.installed.map(\.unit).contains)
        try removeBootLinks(of: [unit] + triggers)
        if !triggers.isEmpty, !StartGrant(of: unit).isGiven { try systemctl(["stop", "--"] + triggers) }
    }

    /// A package would try to start a unit that is enabled, and some fail to install if the gate refuses that.
    private mutating func disableAtBoot(_ plan: GatePlan, new: Set<String>) {
        let units = plan.managedUnits.filter {
            new.contains($0)
                || ["enabled", "generated"].contains(node.units[$0]?["UnitFileState"])
                    && node.units.names(in: ["WantedBy", "RequiredBy"], of: $0).contains { $0.hasSuffix(".target") }
        }
        do {
            try removeBootLinks(of: units + plan.managedScripts) { $0.hasSuffix(".target") && plan.gates[$0] == nil }
        } catch {
            let unit = (units + plan.managedScripts).first ?? ""
            report(plan.gates[unit]?.resource ?? unit, "it cannot be disabled at boot (\(error.message))")
        }
    }

    /// Returns why a file could not be changed, or `nil`.
    private static func write(_ text: String?, to file: ManagedDropIn, lock: Int32) -> String? {
        let old = file.text
        guard old != text else { return nil }
        do { try StoredFormat.gate.requireReadable(wordIn: old ?? "", of: file.path) } catch {
            return error.description
        }
        ftruncate(lock, 1)
        do { try file.replace(with: text) } catch { return error.description }
        return nil
    }

    private mutating func report(_ gate: UnitGate, _ cause: String) {
        report(gate.resource, "the gate of \(gate.unit) cannot be updated (\(cause))")
    }

    private mutating func report(_ resource: String, _ detail: String) {
        findings.append(NodeFinding(subject: resource, kind: .obstacle, detail: printable(detail)))
    }
}
