internal import Agents
internal import CIB
internal import CRMCommands
internal import CommandSession
internal import JSONText
internal import ToolSupport
internal import XMLTree

/// Consecutive configuration changes, newest first. The privileged helper reads them, because only root may.
struct HistoryPage {
    static let length = 10

    var changes: [ConfigurationChange] = []
    /// The parameters that were stored as secrets during or after these changes. Older CIBs may have their values.
    var secrets: Set<String> = []
    var hasOlderChanges = false

    /// Returns the changes for display, without those that the user may not read.
    func json(for cluster: UserCluster) throws -> JSON {
        let session = cluster.dryRun().session
        let owned = ClusterOwnedSettings(session)
        let visible = changes.filter(cluster.mayRead)
        let entries = try visible.map { change -> JSON in
            let root = change.new.root
            return .object([
                "number": .integer(Int64(change.number)), "version": .string(change.new.version.description),
                "time": .number(change.times.new), "user": root["update-user"].map(JSON.string),
                "client": root["update-client"].map(JSON.string), "node": root["update-origin"].map(JSON.string),
                "combined": .bool(change.isCombined(owned)),
                "automatic": .bool(change.isAutomatic(owned)),
                "difference": try SecretMask(names: secrets).difference(from: change.old, to: change.new, session),
            ])
        }
        return .object([
            "changes": .array(entries), "hidden": .integer(Int64(changes.count - visible.count)),
            "older": hasOlderChanges ? changes.last.map { .integer(Int64($0.number - 1)) } : nil,
        ])
    }

    /// Reverts one of the changes, as `crm history undo` does. `session` must be a dry run.
    func revert(_ number: Int, for cluster: UserCluster, _ session: Session) throws(CommandFailure) {
        guard let change = changes.first(where: { $0.number == number }), cluster.mayRead(change) else {
            throw .noSuchObject("change \(number) is not in this node's history, or your ACLs hide it")
        }
        try requireNoNewSecrets(from: change.new, to: change.old, undoing: number)
        // Also check the result, because reverting can recreate a whole set of parameters with its old values.
        let before = try session.connection().document()
        try change.undo(allowsCombined: false, session)
        let after = try session.connection().document()
        try requireNoNewSecrets(from: before, to: after, undoing: number)
    }

    private func requireNoNewSecrets(
        from before: CIBDocument, to after: CIBDocument, undoing number: Int
    ) throws(CommandFailure) {
        guard exposedSecrets(in: after).isSubset(of: exposedSecrets(in: before)) else {
            throw CommandFailure(
                .insufficientPrivileges, "undoing change \(number) could put the value of a secret back into the CIB",
                advice: "To do it anyway, run as root: crm history undo \(number)")
        }
    }

    private func exposedSecrets(in document: CIBDocument) -> Set<XMLElement> {
        var pairs: Set<XMLElement> = []
        document.configuration.forEachDescendant {
            if $0.name == "nvpair", secrets.contains($0["name"] ?? ""), $0["value"] != Secret.placeholder {
                pairs.insert($0)
            }
        }
        return pairs
    }
}

// MARK: - Transfer from the privileged helper

extension HistoryPage {
    /// Reads up to `count` changes from disk, beginning with the newest one whose number is at most `newest`.
    init(root: String?, newest: Int, count: Int) throws(CommandFailure) {
        self.init()
        try ConfigurationChange.forEachFromNewest(root: root) { change in
            hasOlderChanges = changes.count >= min(count, Self.length)
            if hasOlderChanges { return false }
            for document in [change.old, change.new] {
                secrets.formUnion(SecretMask.storedSecrets(in: document.configuration))
            }
            if change.number <= newest { changes.append(change) }
            return true
        }
    }

    /// The page with its complete CIBs, which must not reach the browser.
    var encoded: JSON {
        let entries = changes.map { change -> JSON in
            .object([
                "number": .integer(Int64(change.number)), "old": .string(change.old.root.compact()),
                "new": .string(change.new.root.compact()), "old_time": .integer(Int64(change.times.old)),
                "new_time": .integer(Int64(change.times.new)),
            ])
        }
        return .object([
            "changes": .array(entries), "secrets": .strings(secrets.sorted()), "older": .bool(hasOlderChanges),
        ])
    }

    init(decoding json: JSON) throws {
        guard let entries = json["changes"]?.array else {
            throw CommandFailure(.unavailable, json["error"]?.string ?? "the configuration history could not be read")
        }
        let changes = try entries.map { entry in
            func document(_ key: String) throws -> CIBDocument {
                try CIBDocument(parsing: Array((entry[key]?.string ?? "").utf8))
            }
            func number(_ key: String) -> Int { Int(entry[key]?.integer ?? 0) }
            return try ConfigurationChange(
                number: number("number"), old: document("old"), new: document("new"),
                times: (Double(number("old_time")), Double(number("new_time"))))
        }
        self.init(
            changes: changes, secrets: Set(json["secrets"]?.array?.compactMap(\.string) ?? []),
            hasOlderChanges: json["older"]?.bool == true)
    }
}
