/// Limits the number of connections in a way that prevents idle clients from locking others out.
///
/// When no slot is free, the oldest unauthenticated connection is evicted from the address that has the most
/// unauthenticated connections.
struct ConnectionSlots: Sendable {
    enum Admission: Equatable {
        case admitted
        /// The new connection takes over the slot of the connection with this ID, which the caller must close.
        case replacing(Int32)
        case refused
    }

    private struct Slot {
        var id: Int32
        var address: String
        var isAuthenticated = false
    }

    private let limit: Int
    private let limitPerAddress: Int
    /// The connections that currently have a slot, oldest first.
    private var slots: [Slot] = []

    /// Creates a set of slots, all of them free.
    ///
    /// - Parameters:
    ///   - limit: the maximum number of connections.
    ///   - limitPerAddress: the maximum number of connections per client address.
    init(limit: Int = 160, limitPerAddress: Int = 40) {
        self.limit = limit
        self.limitPerAddress = limitPerAddress
    }

    /// Assigns a slot to a new connection.
    ///
    /// - Parameter id: must be unique among the open connections.
    mutating func enter(_ id: Int32, from address: String) -> Admission {
        var admission = Admission.admitted
        let isAddressFull = slots.count { $0.address == address } >= limitPerAddress
        if isAddressFull || slots.count >= limit {
            let candidates = slots.filter { !$0.isAuthenticated && (!isAddressFull || $0.address == address) }
            let counts = Dictionary(candidates.map { ($0.address, 1) }, uniquingKeysWith: +)
            let most = counts.values.max()
            guard let victim = candidates.first(where: { counts[$0.address] == most }) else { return .refused }
            leave(victim.id)
            admission = .replacing(victim.id)
        }
        slots.append(Slot(id: id, address: address))
        return admission
    }

    mutating func authenticate(_ id: Int32) {
        if let index = slots.firstIndex(where: { $0.id == id }) { slots[index].isAuthenticated = true }
    }

    mutating func leave(_ id: Int32) { slots.removeAll { $0.id == id } }
}
