internal import Basics

/// Remembers what an `AISNode` needs to know, for as long as no client in the cluster has used the services.
package struct Activation: Sendable {
    /// How many changes of the process group are remembered. One more activates the services.
    private static let changeLimit = 1000

    private var nodes: AISNode.Event?
    private var quorum: AISNode.Event?
    /// The changes of the process group in the current ring. The members derive their view's ID from them.
    private var changes: [GroupConfiguration] = []
    private var shutdown: [AISNode.Event] = []

    package init() {}

    /// Takes an event. If the services are now needed, returns the events to pass to a new `AISNode`.
    package mutating func receive(_ event: AISNode.Event) -> [AISNode.Event]? {
        switch event {
        case .nodesConfigured: nodes = event
        case .messaging(.quorumChanged): quorum = event
        case .messaging(.groupChanged(let change)) where changes.count < Self.changeLimit:
            changes = changes.filter { $0.ring == change.ring } + [change]
        case .shutdownRequested, .leaveRequested: shutdown.append(event)
        case .messaging(.groupChanged), .messaging(.messageDelivered), .connected:
            defer { self = Activation() }
            return [nodes, quorum].compactMap { $0 } + changes.map { .messaging(.groupChanged($0)) } + shutdown + [
                event
            ]
        case .messaging, .deliveriesSafe, .fencingChanged, .reservationStored, .requested, .disconnected: break
        }
        return nil
    }
}
