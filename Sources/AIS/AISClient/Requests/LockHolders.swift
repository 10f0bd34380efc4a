package import AISServices
internal import Basics
package import JSONText

extension LockSummary {
    /// Describes the holders and waiters.
    ///
    /// - Parameter members: The report of the membership service, which has the names of the nodes.
    package func json(members: JSON) -> JSON {
        func describe(_ entry: Entry) -> JSON {
            let id = Int64(entry.node.rawValue)
            let node = members["nodes"]?.array?.first { $0["id"]?.integer == id }?["name"]
            let token: JSON? = entry.token == 0 ? nil : .integer(Int64(clamping: entry.token))
            return .object([
                "node": node ?? .string(String(id)), "pid": .integer(Int64(entry.processID)),
                "mode": .string(entry.mode == .shared ? "shared" : "exclusive"), "token": token,
                "label": entry.label.isEmpty ? nil : .string(entry.label),
            ])
        }
        return .object([
            "name": .string(name.description), "holders": .array(holders.filter { !$0.isOrphan }.map(describe)),
            "waiters": .array(waiters.map(describe)), "orphans": .array(holders.filter(\.isOrphan).map(describe)),
        ])
    }
}

extension JSON {
    /// Tells a watcher that this node cannot know who holds a lock.
    package static func unknownHolders(of name: AISName, because failure: AISClientFailure) -> JSON {
        var reason = failure.description
        if case .unavailable(let cause) = failure { reason = cause }
        return .object(["name": .string(name.description), "error": .string(reason)])
    }
}

extension NamedLockRequest {
    /// The ID of the only lock that a command or an HTTP request takes in its session.
    package static let onlyLockID: UInt64 = 1
}
