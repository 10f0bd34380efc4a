/// Finds the resource that a session's handle or lock ID belongs to. It repeats what the resources store, so a node
/// that joins rebuilds it.
struct SessionIndex: Sendable {
    private var names: [SessionID: [UInt64: AISName]] = [:]
    private(set) var count = 0

    subscript(key: ClientKey) -> AISName? { names[key.session]?[key.id] }

    func count(of session: SessionID) -> Int { names[session]?.count ?? 0 }

    /// Returns a session's IDs with their resources, in no particular order.
    func entries(of session: SessionID) -> [UInt64: AISName] { names[session] ?? [:] }

    mutating func insert(_ key: ClientKey, _ name: AISName) {
        if names[key.session, default: [:]].updateValue(name, forKey: key.id) == nil { count += 1 }
    }

    mutating func remove(_ key: ClientKey) {
        guard names[key.session]?.removeValue(forKey: key.id) != nil else { return }
        count -= 1
        if count(of: key.session) == 0 { names[key.session] = nil }
    }
}
