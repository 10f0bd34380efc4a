/// Divides the connections of a local socket among users, so that no user can lock out a more trusted one.
///
/// Unauthorized users have separate slots, which serve only to send them the refusal.
package struct ConnectionQuota: Sendable {
    package enum Rank: Sendable {
        /// Root and the daemon's own user, who may use every slot.
        case administrator
        /// The `hacluster` user, which the web UI and alert agents run as. It may connect while less than seven eighths
        /// of all slots are in use.
        case cluster
        /// Any other authorized user. One such user may hold a quarter of all slots, and all of them together three
        /// quarters. No user may take more of that share than it leaves free, so a few accounts cannot exhaust it.
        case member
        /// A user who may not connect. These users share `refusalLimit` extra slots, which do not count towards
        /// `limit`.
        case unauthorized
    }

    /// A granted slot, which must be returned with `release`.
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

    /// Takes a slot. Returns `nil` if the user must be refused.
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
