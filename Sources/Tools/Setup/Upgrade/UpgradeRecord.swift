internal import Basics
internal import CIB
internal import XMLTree

/// The plan and progress of a rolling upgrade. Every node has a copy on disk, so that any of them can resume it.
struct UpgradeRecord: Equatable {
    /// What to do on each node.
    struct Plan: Equatable {
        var drains = false
        var command: String?
        var reboots = false
        var forces = false
    }

    /// The steps for one node, in order. Each can be repeated.
    enum Step: String, CaseIterable {
        /// Checks the cluster, drains the node if requested, and runs the command.
        case update
        /// Makes it safe to stop the daemon, and saves what the restart would lose.
        case prepare
        case restart
        /// Waits for the node, and restores its transient attributes.
        case rejoin
        /// Ends standby or maintenance mode, and waits for the resources.
        case release
    }

    /// Increases with every write, also from one upgrade to the next, so that the newest copy can be found.
    var serial = 0
    var plan = Plan()
    /// The nodes that are not finished. The first is the current node.
    private(set) var pending: [String]
    private(set) var step = Step.update
    /// The CIB before the current node was drained or maintenance mode began; `nil` while there is nothing to undo.
    var original: CIBDocument?
    /// The CIB just before the restart.
    var prepared: CIBDocument?
    /// The current node just before the restart.
    var incarnation: UpgradeNode.Incarnation?
    /// The failures that `--force` has accepted, as in `UpgradeHealth.failures`.
    var acceptedFailures: [String] = []

    init(pending: [String]) { self.pending = pending }

    /// Whether resources may be running on the current node without the cluster's knowledge.
    var hidesResources: Bool { !plan.drains && original != nil && step != .release }

    mutating func completeStep() {
        if let next = Step.allCases.drop(while: { $0 != step }).dropFirst().first {
            step = next
        } else {
            begin(with: Array(pending.dropFirst()))
        }
    }

    mutating func abandon() { begin(with: []) }

    private mutating func begin(with nodes: [String]) {
        (pending, step, original, prepared, incarnation) = (nodes, .update, nil, nil, nil)
    }

    /// Goes back to an earlier step if the current node, which is now `present`, needs it after an interruption.
    mutating func resume(with present: UpgradeNode.Incarnation) {
        if step == .restart, present.daemon != nil, present == incarnation || needsReboot(present) {
            // The cluster may have changed since it was found safe to stop this daemon.
            step = .prepare
        } else if step == .rejoin, present.daemon == nil {
            step = .restart
        }
    }

    func needsReboot(_ present: UpgradeNode.Incarnation) -> Bool { plan.reboots && present.boot == incarnation?.boot }

    var xml: XMLElement {
        var root = XMLElement(
            "upgrade",
            [
                "serial": String(serial), "step": step.rawValue, "drain": String(plan.drains), "command": plan.command,
                "reboot": String(plan.reboots), "force": String(plan.forces), "boot": incarnation?.boot,
                "daemon": incarnation?.daemon,
            ])
        root[StoredFormat.key] = String(StoredFormat.procedureRecord.version)
        root.children = pending.map { XMLElement("pending", ["id": $0]) }
        root.children += acceptedFailures.map { XMLElement("failure", ["id": $0]) }
        if let original { root.children.append(XMLElement("original", children: [original.root])) }
        if let prepared { root.children.append(XMLElement("prepared", children: [prepared.root])) }
        return root
    }

    /// Returns `nil` if the text is not a complete record.
    init?(parsing text: String) {
        guard let root = try? XMLElement(parsing: text), let serial = UInt32(root["serial"] ?? ""),
            let step = Step(rawValue: root["step"] ?? "")
        else { return nil }
        (self.serial, self.step) = (Int(serial), step)
        pending = root.children("pending").compactMap(\.id)
        acceptedFailures = root.children("failure").compactMap(\.id)
        plan = Plan(
            drains: root["drain"] == "true", command: root["command"], reboots: root["reboot"] == "true",
            forces: root["force"] == "true")
        incarnation = root["boot"].map { .init(boot: $0, daemon: root["daemon"]) }
        do {
            original = try root.child("original")?.child("cib").map { try CIBDocument($0) }
            prepared = try root.child("prepared")?.child("cib").map { try CIBDocument($0) }
        } catch { return nil }
    }
}
