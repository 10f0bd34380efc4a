package import Basics
package import XMLTree

/// The cluster's record of the nodes that have every acknowledged commit of a database. Only they may be promoted.
///
/// It is kept in the CIB as a property set of its own, which only `writer` can change (see `ProtectedRecords`).
///
/// - Source: docs/development/postgresql.md.
package struct ReplicationRecord: Sendable, Hashable {
    /// The attribute that is the score of the readers' address on a node.
    package static func readersAttribute(of resource: String) -> String { "\(resource)-readers" }

    /// Orders the records of one database.
    package struct Version: Sendable, Hashable, Comparable, LosslessStringConvertible {
        /// Grows when an administrator chooses the primary without regard to the record. It is at least the time of that
        /// choice in seconds since 1970, so that the later of two choices in separate partitions wins.
        package let era: UInt64
        /// Counts the records of an era from 1.
        package let generation: UInt64

        package init(era: UInt64, generation: UInt64) { (self.era, self.generation) = (era, generation) }

        /// Parses `ERA.GENERATION`. Both numbers must be below 2^63.
        package init?(_ text: String) {
            let parts = text.split(separator: ".").map { Int64($0).flatMap { UInt64(exactly: $0) } }
            guard parts.count == 2, let era = parts[0], let generation = parts[1] else { return nil }
            self.init(era: era, generation: generation)
        }

        package var description: String { "\(era).\(generation)" }

        package static func < (left: Version, right: Version) -> Bool {
            (left.era, left.generation) < (right.era, right.generation)
        }
    }

    /// The client name with which the agent and its commands write a record.
    package static let writer = "replication-record"
    /// What the ID of a record's property set begins with. The ID of the primitive follows.
    package static let prefix = "replication-record-"
    /// What the node attribute begins with in which the agent says why WAL is not being archived. The ID of the primitive
    /// follows.
    package static let archivingPrefix = "archiving-failure-"
    /// What the ID of a switchover's temporary constraint ends with.
    package static let switchoverEnding = "-for-switchover"

    package private(set) var version: Version
    /// The version with which the primary took over. It identifies one unbroken history of commits.
    package private(set) var term: Version
    /// PostgreSQL's system identifier, which all copies of a database share.
    package let system: String
    /// The node that is the primary, or was the last one.
    package private(set) var primary: String
    /// The other nodes that have every commit, sorted.
    package private(set) var standbys: [String] = []
    /// The timeline that has the commits. A record is written before its promotion, so until a standby joins, the
    /// timeline that the primary comes from precedes it. It is empty while a backup is rolled forward from the archive.
    package private(set) var timelines: [UInt32]
    /// The ID of each holder's copy of the data, by node name. None is empty; see `copy(of:)`.
    private var copies: [String: String] = [:]
    /// A WAL position that all those copies have passed.
    package private(set) var position: UInt64 = 0
    /// The text that the record was read from, if that has words of another format. Replacing a record compares its text.
    private var storedText: String?

    /// Creates the first record of an era, in which only `primary` counts.
    ///
    /// - Parameters:
    ///   - earlier: The latest version that is known of this database.
    ///   - seconds: The time in seconds since 1970.
    package init(
        choosing primary: String, system: String, timelines: [UInt32], after earlier: Version?, at seconds: Int64
    ) {
        version = Version(era: max((earlier?.era ?? 0) + 1, UInt64(clamping: seconds)), generation: 1)
        (term, self.system, self.primary, self.timelines) = (version, system, primary, timelines)
    }

    /// The nodes that may be promoted.
    package var holders: [String] { [primary] + standbys }

    /// Whether an administrator has chosen the primary, and it has not acted on that yet.
    package var isChoice: Bool { version.generation == 1 }

    /// Returns the ID of a holder's copy of the data. Another copy on that node does not count.
    ///
    /// The first format has no IDs, in records or in labels. Such a copy has the empty ID until its first repair.
    package func copy(of node: String) -> String { copies[node] ?? "" }

    /// Throws if a later release has written the record of a primitive in a `configuration` element.
    package static func requireReadable(of resource: String, in configuration: XMLElement) throws(NewerFormat) {
        let text = set(of: resource, in: configuration)?.child("nvpair")?["value"] ?? ""
        try StoredFormat.replicationRecord.requireReadable(wordIn: text, of: "the replication record of \(resource)")
    }

    private static func set(of resource: String, in configuration: XMLElement) -> XMLElement? {
        configuration.child("crm_config")?.children.first { $0.id == prefix + resource }
    }

    /// Returns whether a holder on this timeline has every commit. One that has forked from it may lack any number.
    package func admits(timeline: UInt32) -> Bool { timelines.isEmpty || timelines.contains(timeline) }

    /// Returns the next record of the same primary.
    ///
    /// - Parameter copies: Those of the standbys that join.
    package func next(standbys: [String], copies: [String: String] = [:], position: UInt64 = 0) -> ReplicationRecord {
        var next = self
        next.storedText = nil
        next.version = Version(era: version.era, generation: version.generation + 1)
        (next.standbys, next.position) = (standbys.sorted(), max(position, self.position))
        let holders = next.holders
        next.copies = self.copies.merging(copies) { $1 }.filter { !$0.value.isEmpty && holders.contains($0.key) }
        if !standbys.isEmpty { next.timelines = timelines.suffix(1) }
        return next
    }

    /// Returns the record that begins the term of a new primary. No other node has its commits yet.
    package func next(promoting node: String, copy: String?, timelines: [UInt32], position: UInt64 = 0)
        -> ReplicationRecord
    {
        var next = next(standbys: [], position: position)
        (next.primary, next.term, next.timelines) = (node, next.version, timelines)
        next.copies = copy.flatMap { $0.isEmpty ? nil : [node: $0] } ?? [:]
        return next
    }
}

extension ReplicationRecord: LosslessStringConvertible {
    /// Words such as `primary=n1 standbys=n2,n3 timeline=4 version=1798551026.7 term=1798551026.5 system=7589…`,
    /// followed by `copies` in the order of the holders, and `position`.
    ///
    /// It states no format, because release 1.1.0 can replace only a record whose text it would write itself.
    package var description: String { storedText ?? text }

    private var text: String {
        NamedWords([
            "primary": primary, "standbys": standbys.isEmpty ? nil : standbys.joined(separator: ","),
            "timeline": timelines.isEmpty ? nil : timelines.map(\.description).joined(separator: ","),
            "version": version.description, "term": term.description, "system": system,
            "copies": copies.isEmpty ? nil : holders.map { copies[$0] ?? "" }.joined(separator: ","),
            "position": position == 0 ? nil : position.description,
        ]).text
    }

    package init?(_ text: String) {
        let words = NamedWords(text: text)
        guard let version = words["version"].flatMap(Version.init), let term = words["term"].flatMap(Version.init),
            let system = words["system"], let primary = words["primary"]
        else { return nil }
        (self.version, self.term, self.system, self.primary) = (version, term, system, primary)
        timelines = words["timeline"]?.split(separator: ",").compactMap { UInt32($0) } ?? []
        // In the first format, commits could continue without the standbys, which then only were not far behind.
        if words["asynchronous"] == nil { standbys = words["standbys"]?.split(separator: ",").map(String.init) ?? [] }
        position = words["position"].flatMap { UInt64($0) } ?? 0
        for (node, copy) in zip(holders, words["copies"]?.split(separator: ",", omittingEmptySubsequences: false) ?? [])
        where !copy.isEmpty { copies[node] = String(copy) }
        if self.text != text { storedText = text }
    }

    /// Reads a record from its `cluster_property_set`.
    package init?(set: XMLElement) { self.init(set.child("nvpair")?["value"] ?? "") }

    /// Reads the record of a primitive from a `configuration` element.
    package init?(of resource: String, in configuration: XMLElement) {
        guard let set = Self.set(of: resource, in: configuration) else { return nil }
        self.init(set: set)
    }

    /// Returns the `cluster_property_set` that holds this record for a primitive.
    package func set(for resource: String) -> XMLElement {
        let id = Self.prefix + resource
        let pair = XMLElement("nvpair", ["id": "\(id)-value", "name": id, "value": description])
        return XMLElement("cluster_property_set", ["id": id], children: [pair])
    }
}

/// A line of `NAME=VALUE` words, which an administrator can read in the CIB. Values contain no spaces.
package struct NamedWords {
    package let text: String

    package init(text: String) { self.text = text }

    /// Leaves out the names without a value.
    package init(_ pairs: KeyValuePairs<String, String?>) {
        text = pairs.compactMap { name, value in value.map { "\(name)=\($0)" } }.joined(separator: " ")
    }

    package subscript(name: String) -> String? {
        text.split(separator: " ").first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
}
