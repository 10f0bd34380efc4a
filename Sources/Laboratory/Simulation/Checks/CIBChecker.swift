internal import Basics
internal import CIB
internal import XMLTree

/// Checks that acknowledged configuration changes are durable and that all CIB replicas converge.
struct CIBChecker {
    private var acknowledged: [(id: String, at: Instant)] = []
    private var isRecording = true

    mutating func changeAcknowledged(_ id: String, at time: Instant) {
        if isRecording { acknowledged.append((id, time)) }
    }

    mutating func ignoreLaterChanges() { isRecording = false }

    /// Returns the edit that marks a change. A tag is the cheapest one: it changes no option and needs no lookup.
    static func marking(_ id: String) -> CIBOperation {
        .create(XMLElement("tag", ["id": id], children: [XMLElement("obj_ref", ["id": "r1"])]), in: .section(.tags))
    }

    /// Whether a CIB descends from the initial one, unlike that of a node with an empty disk.
    static func isConfigured(_ document: CIBDocument) -> Bool {
        document.configuration.firstDescendant(id: "stonith") != nil
    }

    /// Stops requiring the changes that a CIB lacks, because an administrator has accepted their loss.
    mutating func forgetChanges(missingFrom document: CIBDocument?) {
        let present = Self.content(of: document)
        acknowledged.removeAll { !present.contains($0.id) }
    }

    var acknowledgedCount: Int { acknowledged.count }
    var acknowledgedChanges: Set<String> { Set(acknowledged.map(\.id)) }

    /// Returns the marker IDs that a CIB contains. Each change by a simulated operator adds an element with an ID of
    /// the form `change-N`, and the ID `fence` marks the initial configuration.
    static func content(of document: CIBDocument?) -> Set<String> {
        var ids: Set<String> = []
        document?.configuration.collectIDs(into: &ids)
        return ids.filter { $0.hasPrefix("change-") || $0 == "fence" }
    }

    func violations(_ documents: [(node: NodeID, document: CIBDocument)], at time: Instant) -> [Violation] {
        var found: [Violation] = []
        guard let first = documents.first else { return [] }
        for (node, document) in documents.dropFirst() where document != first.document {
            found.append(
                .init(
                    .equalReplicas, at: time,
                    "node \(first.node) has version \(first.document.version), node \(node) has "
                        + "\(document.version)\(document.version == first.document.version ? " with different content" : "")"
                ))
        }
        for (node, document) in documents {
            var present: Set<String> = []
            document.configuration.collectIDs(into: &present)
            for change in acknowledged where !present.contains(change.id) {
                found.append(
                    .init(
                        .durability, at: time,
                        "\(change.id), acknowledged at \(change.at) ms, is missing from the CIB of node \(node)"))
            }
        }
        return found
    }
}

extension XMLElement {
    fileprivate func collectIDs(into ids: inout Set<String>) {
        if let id { ids.insert(id) }
        for child in children { child.collectIDs(into: &ids) }
    }
}
