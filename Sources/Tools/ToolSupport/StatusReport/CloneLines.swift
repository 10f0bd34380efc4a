import CIBReading
import Scheduler

/// Formats a clone as text. Instances that need attention get their own lines; the others are summarized as node lists.
struct CloneLines {
    let view: StatusView
    let clone: ResourceCondition
    let traits: ResourceCondition.Clone

    private enum Presentation { case full, stopped, promoted(String), started(String), hidden }

    func lines(_ depth: Int) -> [StatusLine] {
        let inner = ResourceLines(view: view.ofAllResources)
        let isNamed = view.names(clone)
        var lines: [StatusLine] = []
        var promoted: [String] = []
        var started: [String] = []
        var stopped: [String] = []
        for instance in clone.members {
            if instance.isPartlyActive, !view.includesAnyNode(of: instance) { continue }
            guard isNamed || view.resources?.contains(traits.child) == true || view.shows(instance) else { continue }
            switch presentation(of: instance) {
            case .full: lines += inner.lines(instance, depth: depth + 1)
            case .stopped: stopped.append(instance.id)
            case .promoted(let node): if view.shows(node: node) { promoted.append(node) }
            case .started(let node): if view.shows(node: node) { started.append(node) }
            case .hidden: break
            }
        }
        let title = StatusLine.title(
            "Clone Set: \(clone.id) [\(traits.child)]" + bracketed(remarks) + view.descriptionSuffix(clone),
            depth: depth)
        if view.showsDetails { return lines.isEmpty ? [] : [title] + lines }
        func add(_ words: String, _ names: [String], _ emphasis: StatusView.Emphasis) {
            guard !names.isEmpty else { return }
            let sorted = names.sorted { TextValue.compareNumerically($0, $1) < 0 }
            let label = view.emphasis(words, emphasis)
            lines.append(StatusLine(depth: depth + 1, text: "\(label): [ \(sorted.joined(separator: " ")) ]"))
        }
        add("Promoted", promoted, .good)
        add(clone.isPromotable ? "Unpromoted" + (limitsRole ? " (target-role)" : "") : "Started", started, .good)
        guard view.showsInactive else { return lines.isEmpty ? [] : [title] + lines }
        if !clone.isUnique, traits.maximum > promoted.count + started.count {
            for (words, names) in idleNodes() { add(words, names, .doubtful) }
        } else {
            add("Stopped", stopped, .doubtful)
        }
        return [title] + lines
    }

    private var remarks: [String] {
        (clone.isPromotable ? ["promotable"] : []) + (clone.isUnique ? ["unique"] : [])
            + ResourceLines(view: view).restrictions(clone)
    }

    private var target: String? { (clone.targetRole ?? clone.members.first?.targetRole)?.lowercased() }

    private var limitsRole: Bool { target == "unpromoted" || target == "slave" }

    private func presentation(of instance: ResourceCondition) -> Presentation {
        if view.showsDetails { return .full }
        if clone.isUnique { return instance.isPartlyActive || !instance.isOrphaned ? .full : .hidden }
        if view.showsPending, instance.pending != nil { return .full }
        if !instance.isPartlyActive { return instance.isOrphaned ? .hidden : .stopped }
        if instance.any({ $0.isOrphaned || !$0.isManaged || $0.hasFailed }) || !instance.isActive { return .full }
        let primitives = instance.instances
        let places = primitives.flatMap(\.places)
        guard let place = places.first, places.allSatisfy({ $0.node == place.node }),
            place.isOnline || !place.isUnclean
        else { return .full }
        let isPromoted = primitives.contains { $0.role > .unpromoted }
        return isPromoted ? .promoted(place.node) : .started(place.node)
    }

    /// Returns the nodes where the clone could run but is not running. Each entry is a label, such as `Stopped` or
    /// `Stopped (disabled)`, and the names of the nodes in that state. Entries are sorted by label.
    private func idleNodes() -> [(String, [String])] {
        var result: [String: [String]] = [:]
        for node in traits.idle where view.shows(node: node.name) {
            let reason = node.probeFailure.map { " (\(view.words($0)))" } ?? (target == "stopped" ? " (disabled)" : "")
            result["Stopped" + reason, default: []].append(node.name)
        }
        return result.sorted { $0.key < $1.key }
    }
}
