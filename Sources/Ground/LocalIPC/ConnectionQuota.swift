/// Limits how many connections each user may have to a local socket, so that no user can lock out a more trusted one.
/// Each connection takes one slot.
///
/// Unauthorized users have a separate pool of slots. Their connections are accepted only to send them a refusal.
package struct ConnectionQuota: Sendable {
    package enum Rank: Sendable {
        /// Root and the daemon's own user. They may connect as long as any connection slot is free.
        case administrator
        /// The `hacluster` user, which the web UI and alert agents run as. It may connect as long as fewer than 7/8 of
        /// all connection slots are in use.
        case cluster
        /// Any other authorized user. Two limits apply, so that a few accounts cannot use up the connection slots:
        ///
        /// - One user may hold at most 1/4 of all slots.
        /// - These users may fill the pool to at most 3/4. A user gets another slot only while holding fewer slots than
        ///   remain below that mark.
        case member
        /// A user who is not allowed to connect. Such connections are accepted only to send a refusal. They share
        /// `refusalLimit` extra slots, which do not count towards `limit`.
        case unauthorized
    }

    /// The permission for one connection, counted against its user's quota. Return it with `release` when the
    /// connection closes.
    package struct Place: Sendable {
        package let user: UInt32
        package let rank: Rank
    }

    private static let refusalLimit = 32
    private static let refusalLimitOfUser = 4

    package let limit: Int
    /// The number of slots held by authorized users.
    package private(set) var count = 0
    private var refusals: [UInt32: Int] = [:]
    private var counts: [UInt32: Int] = [:]

    package init(limit: Int) { self.limit = limit }

    /// Reserves a slot for a new connection of a user. Returns `nil` if the user's quota is exhausted.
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
