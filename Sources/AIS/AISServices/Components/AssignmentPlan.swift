/// Compares the assignments that a service unit should have with those that its components have accepted.
struct AssignmentPlan {
    /// One callback. A state of `nil` removes the CSI.
    struct Step: Equatable {
        let csi: Workload.CSI
        let state: HAState?
        let rank: UInt32
        /// The CSI's position in its workload.
        let position: Int
    }

    private struct Key: Hashable {
        let component: AISName
        let csi: AISName
    }

    private var registered: [AISName: Component] = [:]
    private var wanted: [Key: HAState] = [:]
    private var additions: [Step] = []

    init(components: [Component]) {
        for component in components where component.status.phase == .registered {
            registered[component.definition.name] = component
        }
    }

    /// Adds a workload that the unit should have. A frozen workload keeps the assignments that it has, but gets no more.
    mutating func want(_ workload: Workload, in state: HAState, isFrozen: Bool) {
        for (position, csi) in workload.csis.enumerated() {
            guard let component = registered[csi.component] else { continue }
            guard state == .active || component.definition.acceptsStandby else { continue }
            let step = Step(csi: csi, state: state, rank: workload.rank, position: position)
            wanted[Key(component: csi.component, csi: csi.name)] = state
            if !isFrozen, component.assigned[csi.name]?.state != state { additions.append(step) }
        }
    }

    /// The next callback, or `nil` if the assignments are complete. Active CSIs are quiesced first, then unwanted CSIs are
    /// removed, both in the reverse of the order in which they were assigned. New assignments come last.
    var nextStep: Step? {
        var held: [(key: Key, value: Component.Assigned)] = []
        for (name, component) in registered {
            held += component.assigned.map { (Key(component: name, csi: $0.key), $0.value) }
        }
        held.sort { ($1.value.position, $1.key.component) < ($0.value.position, $0.key.component) }
        let toQuiesce = held.first { $0.value.state == .active && wanted[$0.key] != .active }
        guard let (key, value) = toQuiesce ?? held.first(where: { wanted[$0.key] == nil }) else {
            return additions.first
        }
        let csi = Workload.CSI(name: key.csi, component: key.component)
        return Step(csi: csi, state: toQuiesce == nil ? nil : .quiesced, rank: value.rank, position: value.position)
    }
}
