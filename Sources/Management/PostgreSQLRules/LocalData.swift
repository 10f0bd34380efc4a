package import CIBReading

/// A file in the data directory that vouches for it. The record names nodes; the label proves that a node still has the
/// data that it had then.
package struct DataLabel: Sendable, Hashable {
    package enum Repair: String, Sendable { case rewound, copied }

    /// Distinguishes the label from one that was copied with another node's data.
    package var node: String
    package var era: UInt64
    /// The latest record that this node has written. It survives even if an older CIB wins a merge.
    package var written: ReplicationRecord?
    /// How the agent has repaired the data, until the server has first accepted connections on it.
    package var repair: Repair?
    /// The timeline on which the cluster has promoted the data. A later one is someone else's work.
    package var timeline: UInt32?
    /// Whether this is a standby from before the setup that has yet to stream. Nothing is known of commits that only it has.
    package var isAdopted = false

    package init(node: String, era: UInt64, repair: Repair? = nil) {
        (self.node, self.era, self.repair) = (node, era, repair)
    }

    package init(node: String, written: ReplicationRecord) {
        self.init(node: node, era: written.version.era)
        self.written = written
    }
}

extension DataLabel: LosslessStringConvertible {
    package var description: String {
        NamedWords([
            "node": node, "era": era.description, "repair": repair?.rawValue, "timeline": timeline?.description,
            "adopted": isAdopted ? "true" : nil,
        ]).text + "\n"
            + (written.map { "\($0)\n" } ?? "")
    }

    package init?(_ text: String) {
        let lines = text.split(separator: "\n").map(String.init)
        let words = NamedWords(text: lines.first ?? "")
        guard let node = words["node"], let era = words["era"].flatMap({ UInt64($0) }) else { return nil }
        self.init(node: node, era: era, repair: words["repair"].flatMap(Repair.init))
        (timeline, isAdopted) = (words["timeline"].flatMap { UInt32($0) }, words["adopted"] != nil)
        written = lines.count > 1 ? ReplicationRecord(lines[1]) : nil
    }
}

/// What a node's data directory contains.
package struct LocalData: Sendable, Hashable {
    /// Why a data directory cannot be trusted to hold a part of the database's history.
    package enum Defect: Sendable, Hashable {
        case missing, otherDatabase, unlabeled, restored, overruled

        /// A clause about the node, which can follow the word "because".
        package var reason: String {
            switch self {
            case .missing: "it has no data"
            case .otherDatabase: "its data directory holds another database (the system identifier differs)"
            case .unlabeled: "its data was replaced, promoted by hand, or only partly repaired"
            case .restored: "its data was restored from a backup"
            case .overruled: "its data may have commits that were given up when an administrator chose the primary"
            }
        }
    }

    /// The system identifier, or `nil` if there is no readable control file.
    package var system: String?
    package var label: DataLabel?
    /// Whether there is a `backup_label`, so that no server has run on this copy yet.
    package var isBackup: Bool

    package init(system: String?, label: DataLabel?, isBackup: Bool = false) {
        (self.system, self.label, self.isBackup) = (system, label, isBackup)
    }

    package func defect(on node: String, for record: ReplicationRecord) -> Defect? {
        guard let system else { return .missing }
        guard system == record.system else { return .otherDatabase }
        if record.isChoice, record.primary == node { return nil }
        guard let label, label.node == node else { return .unlabeled }
        if isBackup, label.repair == nil, label.written?.isChoice != true { return .restored }
        return label.era == record.version.era ? nil : .overruled
    }
}
