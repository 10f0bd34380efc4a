internal import Fencing
internal import JSONText

extension NodeStatus {
    /// Work that an absent node may still be doing, so that no other node may take it over.
    package struct UnreleasedWork: Sendable, Equatable {
        package enum Kind: String, Sendable {
            /// The node has disappeared, or has never been seen, and may be doing anything.
            case notFenced = "not-fenced"
            /// Its daemon has shut down without stopping `resources`.
            case leftRunning = "left-running"
            /// It was only cut off from storage or the network, so its lock holders may still be running.
            case lockHolders = "lock-holders"
        }

        package var node: String
        package var kind: Kind
        package var resources: [String]

        package init(node: String, kind: Kind, resources: [String] = []) {
            self.node = node
            self.kind = kind
            self.resources = resources
        }

        /// A clause that says what the node may hold, and which proof is missing.
        package var problem: String {
            switch kind {
            case .notFenced: "\(node) has not been fenced, and may still be running resources"
            case .leftRunning: "\(node) left \(resourceSummary(resources)) running when its daemon stopped"
            case .lockHolders: "\(node) was cut off from storage but not powered off, and may still hold locks"
            }
        }

        /// Returns the sentences that say how to supply the proof.
        package func remedy(programName: String) -> String {
            let condition =
                kind == .leftRunning
                ? "have stopped \(resources.count == 1 ? "it" : "them") by hand or powered \(node) off"
                : "have confirmed that \(node) is powered off"
            let first =
                kind == .lockHolders ? "Reboot \(node), and start lockstepd there." : "Start lockstepd on \(node)."
            return "\(first) Or, if you \(condition), run: \(programName) node clearstate \(node)"
        }
    }

    /// What this node's shutdown is waiting for, after its resources have stopped.
    package enum ShutdownObstacle: String, Sendable {
        /// Commands that run under a lock have not exited yet.
        case lockHolders = "lock-holders"
        /// The other nodes do not have on disk yet that this node leaves resources running.
        case leftRunningNote = "left-running-note"
        /// Other nodes are shutting down too, and need this one for quorum or as a relay, or it was asked to leave last.
        case otherNodes = "other-nodes"
    }
}

extension NodeStatus.UnreleasedWork {
    var json: JSON {
        .object([
            "node": .string(node), "kind": .string(kind.rawValue), "resources": .array(resources.map(JSON.string)),
        ])
    }

    init?(_ json: JSON) {
        guard let node = json["node"]?.string, let kind = json["kind"]?.string.flatMap(Kind.init) else { return nil }
        self.init(node: node, kind: kind, resources: json["resources"]?.array?.compactMap(\.string) ?? [])
    }
}
