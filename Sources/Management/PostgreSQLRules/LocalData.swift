internal import Basics
package import CIBReading

/// A file in the data directory that vouches for it. It tells the copy that the record names from any other.
package struct DataLabel: Sendable, Hashable {
    package enum Repair: String, Sendable { case rewound, copied }

    /// Distinguishes the label from one that was copied with another node's data.
    package var node: String
    /// A random word, which is new after each repair. It is empty for data that was labeled in the first format.
    package var copy: String
    package var era: UInt64
    /// The latest record that this node has written. It survives even if an older CIB wins a merge.
    package var written: ReplicationRecord?
    /// How the agent has repaired the data, until the server has first accepted connections on it.
    package var repair: Repair?

    package init(node: String, copy: String, era: UInt64, repair: Repair? = nil) {
        (self.node, self.copy, self.era, self.repair) = (node, copy, era, repair)
    }

    package init(node: String, copy: String, written: ReplicationRecord) {
        self.init(node: node, copy: copy, era: written.version.era)
        self.written = written
    }
}

extension DataLabel: LosslessStringConvertible {
    package var description: String {
        NamedWords(["node": node, "copy": copy, "era": era.description, "repair": repair?.rawValue]).text
            + " \(StoredFormat.dataLabel.word)\n" + (written.map { "\($0)\n" } ?? "")
    }

    package init?(_ text: String) {
        let lines = text.split(separator: "\n").map(String.init)
        let words = NamedWords(text: lines.first ?? "")
        guard let node = words["node"], let era = words["era"].flatMap({ UInt64($0) }) else { return nil }
        self.init(node: node, copy: words["copy"] ?? "", era: era, repair: words["repair"].flatMap(Repair.init))
        written = lines.count > 1 ? ReplicationRecord(lines[1]) : nil
    }
}

/// What a node's data directory contains.
package struct LocalData: Sendable, Hashable {
    /// Why a data directory cannot be trusted to hold a part of the database's history.
    package enum Defect: Sendable, Hashable {
        case missing, otherDatabase, unlabeled, restored, overruled, otherTimeline

        /// A clause about the node, which can follow the word "because".
        package var reason: String {
            switch self {
            case .missing: "it has no data"
            case .otherDatabase: "its data directory holds another database (the system identifier differs)"
            case .unlabeled: "its data was replaced, promoted by hand, or only partly repaired"
            case .restored: "its data was restored from a backup"
            case .overruled: "its data may have commits that were given up when an administrator chose the primary"
            case .otherTimeline: "its data is on another timeline than the acknowledged commits"
            }
        }
    }

    /// The system identifier, or `nil` if there is no readable control file.
    package var system: String?
    package var label: DataLabel?
    /// Whether there is a `backup_label`, so that no server has run on this copy yet.
    package var isBackup: Bool
    /// The latest timeline whose history is in `pg_wal`, which is where a standby's recovery leads.
    package var timeline: UInt32

    package init(system: String?, label: DataLabel?, isBackup: Bool = false, timeline: UInt32 = 1) {
        (self.system, self.label, self.isBackup, self.timeline) = (system, label, isBackup, timeline)
    }

    package func defect(on node: String, for record: ReplicationRecord) -> Defect? {
        guard let system else { return .missing }
        guard system == record.system else { return .otherDatabase }
        if record.isChoice, record.primary == node { return nil }
        guard let label, label.node == node else { return .unlabeled }
        if isBackup, label.repair == nil, label.written?.isChoice != true { return .restored }
        guard label.era == record.version.era else { return .overruled }
        return timeline > record.timelines.last ?? .max ? .otherTimeline : nil
    }

    /// Returns whether the cluster has made this data a node's primary, and it has not been a standby of another since.
    package func wasPromoted(on node: String) -> Bool {
        label?.written.map { $0.primary == node && $0.admits(timeline: timeline) } == true
    }
}
