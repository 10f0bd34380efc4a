import AISServices
import Basics
import JSONText

/// The services of one node, either all the replicated ones or all the local ones.
struct ServiceSet: Sendable {
    /// The services in ascending order of kind.
    private var services: [any Service]

    init(_ services: [any Service]) { self.services = services.sorted { type(of: $0).kind < type(of: $1).kind } }

    var all: [any Service] { services }

    var nextDeadline: Instant? {
        var earliest: Instant?
        for service in services {
            if let deadline = service.nextDeadline { earliest = min(deadline, earliest ?? deadline) }
        }
        return earliest
    }

    func contains(_ kind: ServiceKind) -> Bool { index(of: kind) != nil }

    func report(of kind: ServiceKind, nodes: NodeList) -> JSON? {
        index(of: kind).map { services[$0].report(nodeName: nodes.name) }
    }

    mutating func answer(_ frame: ClientFrame, from session: SessionID, in context: inout ServiceContext) {
        let request = ServiceRequest(caller: ClientKey(session, frame.id), operation: frame.operation, body: frame.body)
        guard let index = index(of: frame.service) else {
            return context.reply(to: request.caller, error: .notSupported)
        }
        services[index].answer(request, in: &context)
    }

    mutating func end(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        if sessions.isEmpty { return }
        for index in services.indices { services[index].sessionsEnded(sessions, in: &context) }
    }

    mutating func expire(in context: inout ServiceContext) {
        for index in services.indices {
            if let deadline = services[index].nextDeadline, deadline <= context.now {
                services[index].expire(in: &context)
            }
        }
    }

    mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {
        for index in services.indices {
            guard var service = services[index] as? any ReplicatedService else { continue }
            service.clusterChanged(unreachable: unreachable, in: &context)
            services[index] = service
        }
    }

    mutating func membershipChanged(_ nodes: NodeList, in context: inout ServiceContext) {
        for index in services.indices {
            guard var service = services[index] as? any LocalService else { continue }
            service.membershipChanged(nodes, in: &context)
            services[index] = service
        }
    }

    private func index(of kind: ServiceKind) -> Int? { services.firstIndex { type(of: $0).kind == kind } }
}
