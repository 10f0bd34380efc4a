internal import ClusterTypes
internal import JSONText

/// How an attribute that a node has until it leaves is kept.
package struct AttributeManner: Sendable, Equatable {
    /// What of the attribute changes.
    package enum Part: String, Sendable { case value, delay, both, refresh }

    package var part: Part
    /// How long nobody may have changed the attribute before the CIB tells of it.
    package var delay: Duration?
    /// Whether a new attribute never enters the CIB.
    package var isPrivate: Bool
    /// The id of the set that holds a new attribute in the CIB; `nil` for the usual one.
    package var set: String?
    /// Whether it says how much the node can bear.
    package var isUtilization = false
    /// Whether the node may be one that nobody knows yet.
    package var mayBeForStranger = false

    package init(part: Part = .value, delay: Duration? = nil, isPrivate: Bool = false, set: String? = nil) {
        self.part = part
        self.delay = delay
        self.isPrivate = isPrivate
        self.set = set
    }

    /// In the CIB at once.
    package static let plain = AttributeManner()

    /// The members of a request that say it.
    var members: [JSON.Member] {
        var members: [JSON.Member] = []
        if part != .value { members.append(JSON.Member("part", .string(part.rawValue))) }
        if let delay { members.append(JSON.Member("delay_ms", .integer(delay.milliseconds))) }
        if isPrivate { members.append(JSON.Member("private", .bool(true))) }
        if isUtilization { members.append(JSON.Member("utilization", .bool(true))) }
        if mayBeForStranger { members.append(JSON.Member("stranger", .bool(true))) }
        if let set { members.append(JSON.Member("set", .string(set))) }
        return members
    }
}
