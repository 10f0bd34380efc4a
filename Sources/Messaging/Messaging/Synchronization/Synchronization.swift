internal import Basics

/// Synchronizes the state of each service (cmap, cpg, votequorum) among the members of a new ring before normal
/// operation resumes.
///
/// Every member first announces which services it runs. The services are then processed in order of ID. For each
/// service, every member sends its state, followed by a barrier message that marks the end of that state. Once the
/// barriers of all members have been delivered, the service activates the new state. Barriers are ordered with all
/// other messages, so every member activates at the same point in the message order.
///
/// - Source: corosync's sync.c; its messages.
/// - Deviation: another node counts as never having left only if it was in every ring since this node's last
///   *completed* synchronization. Corosync looks only at the last transitional configuration, so a node that completed
///   a synchronization elsewhere in between could appear never to have left.
struct Synchronization: Sendable {
    enum Event: Equatable {
        /// Totem's transitional configuration: the members of the old ring that are also in the next ring.
        case transitional([NodeID])
        case regular(RingID, members: [NodeID])
        case messageDelivered(SynchronizationMessage, sender: NodeID)
    }

    enum Effect: Equatable {
        /// The synchronization of a new ring begins. `together` lists the members that have been in every ring with
        /// this node since the last completed synchronization.
        case begin(ring: RingID, members: [NodeID], together: [NodeID])
        /// The service with this ID must multicast its state now. The barrier message that marks the end of the state
        /// is sent for it.
        case sendState(service: UInt32)
        case multicast(SynchronizationMessage)
        case activate(service: UInt32)
        /// The synchronization of this service is cancelled, because another ring formed before all members had sent
        /// their state.
        case abort(service: UInt32)
        case complete
    }

    private enum State: Equatable {
        case idle
        case buildingServices
        /// Waiting for all members to finish sending their state for one service. The value is the service's index in
        /// `services`.
        case waiting(Int)
    }

    private var state = State.idle
    private(set) var ring: RingID?
    private var members: [NodeID] = []
    private var arrived: [Bool] = []
    private var together: [NodeID]?
    private var services: [UInt32] = []
    private let ownServices: [UInt32]

    /// Creates an idle synchronization for this node's services, whose IDs must be in ascending order.
    init(services: [UInt32]) { ownServices = services }

    var isRunning: Bool { state != .idle }

    mutating func receive(_ event: Event) -> [Effect] {
        switch event {
        case .transitional(let nodes):
            let effects = abort()
            together = together.map { earlier in earlier.filter { nodes.contains($0) } } ?? nodes
            return effects
        case .regular(let ring, let members): return abort() + start(ring, members)
        case .messageDelivered(.serviceBuild(let ring, let services), let sender):
            return serviceBuildDelivered(ring, services, from: sender)
        case .messageDelivered(.barrier(let ring), let sender): return barrierDelivered(ring, from: sender)
        }
    }

    private mutating func abort() -> [Effect] {
        defer { state = .idle }
        ring = nil
        switch state {
        case .idle, .buildingServices: return []
        case .waiting(let index): return services.indices.contains(index) ? [.abort(service: services[index])] : []
        }
    }

    private mutating func start(_ ring: RingID, _ members: [NodeID]) -> [Effect] {
        self.ring = ring
        self.members = members
        services = ownServices
        state = .buildingServices
        forgetArrivals()
        let together = (self.together ?? []).filter { members.contains($0) }
        self.together = together
        return [
            .multicast(.serviceBuild(ring, services: ownServices)),
            .begin(ring: ring, members: members, together: together),
        ]
    }

    private mutating func serviceBuildDelivered(_ ring: RingID, _ more: [UInt32], from sender: NodeID) -> [Effect] {
        guard ring == self.ring, state == .buildingServices else { return [] }  // The message is for an old ring.
        for service in more where !services.contains(service) { services.append(service) }
        services.sort()
        return haveAllMembersArrived(adding: sender) ? enter(0) : []
    }

    private mutating func barrierDelivered(_ ring: RingID, from sender: NodeID) -> [Effect] {
        guard ring == self.ring, case .waiting(let index) = state, services.indices.contains(index) else { return [] }
        guard haveAllMembersArrived(adding: sender) else { return [] }
        return [.activate(service: services[index])] + enter(index + 1)
    }

    private mutating func enter(_ index: Int) -> [Effect] {
        guard services.indices.contains(index), let ring else {
            state = .idle
            together = nil
            return [.complete]
        }
        state = .waiting(index)
        forgetArrivals()
        // For a service that only other nodes run, send just the barrier.
        let own: [Effect] = ownServices.contains(services[index]) ? [.sendState(service: services[index])] : []
        return own + [.multicast(.barrier(ring))]
    }

    private mutating func forgetArrivals() { arrived = Array(repeating: false, count: members.count) }

    private mutating func haveAllMembersArrived(adding sender: NodeID) -> Bool {
        if let index = members.firstIndex(of: sender) { arrived[index] = true }
        return !arrived.contains(false)
    }
}
