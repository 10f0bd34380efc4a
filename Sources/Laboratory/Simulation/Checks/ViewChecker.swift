internal import Basics

/// Checks that the members of a CPG group see the same membership changes. Two clients in the same Totem ring must
/// receive identical member lists (views) for as long as both are in the group.
struct ViewChecker {
    fileprivate struct Place: Hashable {
        var group: GroupName
        var ring: RingID
        /// The ring that the clients moved to, or `nil` if they stayed.
        var next: RingID?
    }

    /// The sequence of group member lists that one client received while it was in one Totem ring.
    fileprivate struct Stay {
        var client: GroupMember
        var place: Place
        var views: [[GroupMember]] = []
        /// The members that did not move to the client's next ring.
        var lost: [GroupMember] = []
    }

    private var present: [GroupMember: Stay] = [:]
    private var ended: [Stay] = []
    private var gone: Set<GroupMember> = []

    mutating func ringChanged(_ ring: RingID, for client: GroupMember, in group: GroupName) {
        if gone.contains(client) || present[client]?.place.ring == ring { return }
        if var stay = present[client] {
            stay.place.next = ring
            ended.append(stay)
        }
        present[client] = Stay(client: client, place: Place(group: group, ring: ring))
    }

    mutating func changed(_ configuration: GroupConfiguration, for client: GroupMember) {
        present[client]?.views.append(configuration.members)
        let lost = configuration.left.filter { $0.reason == .nodeDown }.map(\.member)
        if !lost.isEmpty, let last = ended.lastIndex(where: { $0.client == client }) { ended[last].lost += lost }
    }

    /// Excludes a departed client from the check, because it may have missed the last views.
    mutating func clientLeft(_ client: GroupMember) {
        present[client] = nil
        gone.insert(client)
    }

    /// Returns the violations so far, assuming that the connected clients have received all membership changes.
    func violations(at time: Instant) -> [Violation] {
        let stays = ended + present.values.sorted { $0.client < $1.client }
        var found: [Violation] = []
        var companions: [Place: [Stay]] = [:]
        for stay in stays {
            for other in companions[stay.place] ?? []
            where !stay.lost.contains(other.client) && !other.lost.contains(stay.client) {
                let (views, otherViews) = (stay.views(with: other.client), other.views(with: stay.client))
                if views == otherViews { continue }
                found.append(
                    .init(
                        .sameViews, at: time,
                        "in ring \(stay.place.ring) \(stay.client) saw the group \(stay.place.group) as \(views), and "
                            + "\(other.client) as \(otherViews)"))
            }
            companions[stay.place, default: []].append(stay)
        }
        return found
    }
}

extension ViewChecker.Stay {
    /// Returns the member lists that contain both this client and `other`.
    fileprivate func views(with other: GroupMember) -> [[GroupMember]] {
        views.filter { $0.contains(client) && $0.contains(other) }
    }
}
