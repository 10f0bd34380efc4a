package import AISServices

/// A report that users can ask for. The raw value is its name on the command line and in the local API.
package enum Listing: String, Sendable, CaseIterable {
    case status, checkpoints, locks, queues, channels, components, members

    package var service: ServiceKind {
        switch self {
        case .status: .session
        case .checkpoints: .checkpoints
        case .locks: .locks
        case .queues: .queues
        case .channels: .events
        case .components: .components
        case .members: .membership
        }
    }
}
