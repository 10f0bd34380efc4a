/// Shares the connections of a local socket among users, so that none can shut out a more trusted one.
///
/// Users who may not use the socket at all have places of their own, only to be told so.
package struct ConnectionQuota: Sendable {
    package enum Rank: Sendable {
        /// Root and the daemon's own user: every place.
        case administrator
        /// `hacluster`, as whom the web UI and alert agents run: all but the last eighth.
        case cluster
        /// Any other user who may connect: a quarter each and three quarters together. A user never takes more places than it
        /// leaves for the others, so a few accounts cannot take all.
        case member
        /// A user who is refused: `refusalLimit` places for all of them, which do not count towards the limit.
        case unauthorized
    }

    /// A place that was granted, to be given back with `release`.
    package struct Place: Sendable {
        package let user: UInt32
        package let rank: Rank
    }

    private static let refusalLimit = 32
    private static let refusalLimitOfUser = 4

    package let limit: Int
    /// Places taken by all but unauthorized users.
    package private(set) var count = 0
    private var refusals: [UInt32: Int] = [:]
    private var counts: [UInt32: Int] = [:]

    package init(limit: Int) { self.limit = limit }

    /// - Returns: `nil` when the user must be turned away.
    package mutating func take(user: UInt32, rank: Rank) -> Place? {
        guard hasPlace(user, rank) else { return nil }
        let place = Place(user: user, rank: rank)
        add(1, place)
        return place
    }

    package mutating func release(_ place: Place) { add(-1, place) }

    private func hasPlace(_ user: UInt32, _ rank: Rank) -> Bool {
        switch rank {
        case .administrator: count < limit
        case .cluster: count < limit / 8 * 7
        case .member: counts[user] ?? 0 < min(limit / 4, limit / 4 * 3 - count)
        case .unauthorized:
            refusals[user] ?? 0 < Self.refusalLimitOfUser && refusals.values.reduce(0, +) < Self.refusalLimit
        }
    }

    private mutating func add(_ step: Int, _ place: Place) {
        func changed(_ count: Int?) -> Int? { (count ?? 0) + step == 0 ? nil : (count ?? 0) + step }
        if place.rank == .unauthorized {
            refusals[place.user] = changed(refusals[place.user])
        } else {
            count += step
            counts[place.user] = changed(counts[place.user])
        }
    }
}
