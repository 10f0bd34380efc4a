internal import PostgreSQLRules
internal import ToolSupport

/// What `pg_controldata` prints.
struct ControlData {
    private var fields: [String: String] = [:]

    init(text: String) {
        for line in text.split(separator: "\n") {
            let parts = line.split(separator: ":", maxSplits: 1).map { trimmed(String($0)) }
            if parts.count == 2 { fields[parts[0]] = parts[1] }
        }
    }

    /// Whether the server was shut down cleanly, in either role.
    var isShutDown: Bool { fields["Database cluster state"]?.hasPrefix("shut down") == true }
    var isStoppedPrimary: Bool { fields["Database cluster state"] == "shut down" }
    var hasChecksums: Bool { fields["Data page checksum version"] != "0" }
    var checkpoint: WALPosition? { fields["Latest checkpoint location"].flatMap { WALPosition(walText: $0) } }
    var checkpointTimeline: UInt32 { fields["Latest checkpoint's TimeLineID"].flatMap { UInt32($0) } ?? 0 }

    /// The latest timeline that the data files may reflect.
    var timeline: UInt32 {
        max(checkpointTimeline, fields["Min recovery ending loc's timeline"].flatMap { UInt32($0) } ?? 0)
    }

    /// Returns the value that a setting had on the last primary.
    func setting(_ name: String) -> String { fields["\(name) setting"] ?? "" }
}
