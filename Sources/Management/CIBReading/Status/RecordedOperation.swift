package import Agents
package import XMLTree

/// The `crm-debug-origin` of the history entries that Lockstep writes.
package let lockstepOrigin = "lockstep"

/// One entry of a resource's history: the latest result of an operation. This is the only code that parses one.
package struct RecordedOperation: Sendable, Equatable {
    package private(set) var element: XMLElement

    /// Returns `nil` for any other element.
    package init?(_ element: XMLElement) {
        guard element.isKind(.operation) else { return nil }
        self.element = element
    }

    /// Creates an entry from its attributes, in the order in which they are written.
    package init(attributes: KeyValuePairs<String, String?>) { element = XMLElement(kind: .operation, attributes) }

    /// Sets attributes, or removes those without a value.
    package mutating func write(_ attributes: KeyValuePairs<String, String?>) {
        for (name, value) in attributes { element[name] = value }
    }

    // MARK: - The operation

    package var id: String? { element.id }

    /// The agent's action, such as `start`.
    package var name: String? { element["operation"] }

    /// Such as `web_monitor_10000`.
    package var key: String? { element["operation_key"] }

    /// In milliseconds.
    package var interval: UInt32 { UInt32(clamping: TextValue.leadingInteger(intervalText) ?? 0) }

    package var isRecurring: Bool { interval > 0 }

    package var isProbe: Bool { name == "monitor" && !isRecurring }

    /// Whether it is the one entry in which a resource's latest failure is kept.
    package var isLastFailure: Bool { id?.hasSuffix("_last_failure_0") == true }

    /// The name of the node whose executor has run it.
    package var node: String? { element["on_node"] }

    package var transitionKey: String? { element["transition-key"] }

    /// The status, the exit code and the transition key, in one text.
    package var transitionMagic: String? { element["transition-magic"] }

    package var isWrittenByLockstep: Bool { element["crm-debug-origin"] == lockstepOrigin }

    package var featureSet: String? { element["crm_feature_set"] }

    // MARK: - The result

    /// The executor's number for the call. It is -1 if the operation is pending, or if the DC has recorded it.
    package var call: Int64? { TextValue.leadingInteger(callText) }

    /// It is `nil` if the attribute is missing or invalid.
    package var status: ExecutionStatus? {
        TextValue.leadingInteger(statusText).flatMap { ExecutionStatus(rawValue: Int32(clamping: $0)) }
    }

    package var isPending: Bool { status == .pending }

    /// The exit code, or `nil` if there is none.
    package var recordedCode: ResultCode? {
        TextValue.leadingInteger(codeText).map { ResultCode(rawValue: Int32(clamping: $0)) }
    }

    /// The exit code, or `ok` if there is none.
    package var code: ResultCode { recordedCode ?? .ok }

    /// The exit code that the scheduler expected.
    package var expectedCode: ResultCode? { transitionKey.flatMap { ResultCode(wantedBy: $0) } }

    package var exitReason: String? { element["exit-reason"] }

    /// When this result was first seen, in seconds since the epoch, on the clock of the member that has recorded it.
    package var changed: Int64? {
        get { TextValue.time(element["last-rc-change"]) }
        set { element["last-rc-change"] = newValue.map { String($0) } }
    }

    /// For a failed monitor, the milliseconds since the resource was last known to work. The attribute of an earlier
    /// failure can outlive it in the same entry.
    package var sinceLastWorked: UInt32? { isRecurring ? element["since-last-worked"].flatMap { UInt32($0) } : nil }

    /// Another writer that reuses the entry leaves the attribute behind.
    package var hold: ResourceHold? {
        element[ResourceHold.attribute].flatMap { isWrittenByLockstep ? .init(rawValue: $0) : nil }
    }

    // Listings show these numbers as they are written. The times are in milliseconds.
    package var intervalText: String? { element["interval"] }
    package var callText: String? { element["call-id"] }
    package var statusText: String? { element["op-status"] }
    package var codeText: String? { element["rc-code"] }
    package var durationText: String? { element["exec-time"] }
    package var queueTimeText: String? { element["queue-time"] }

    // MARK: - Migrations

    /// Identifies a live migration. The source's `migrate_to` has it, and so has all that the target records from then
    /// on. Entries of Pacemaker and of release 1.0.0 have none.
    package var migration: String? { element["migration"] }
    package var migrationSource: String? { element["migrate_source"] }
    package var migrationTarget: String? { element["migrate_target"] }

    package var isMigrationStep: Bool { name == "migrate_to" || name == "migrate_from" }

    /// Whether it is a successful step of an identified migration, which ends with the next successful stop.
    package var isFinishedMigrationStep: Bool {
        migration != nil && isMigrationStep && status == .done && recordedCode == .ok
    }

    // MARK: - Digests

    /// The digest of all parameters.
    package var digest: String? { element["op-digest"] }
    /// The digest of the `restartParameters`.
    package var restartDigest: String? { element["op-restart-digest"] }
    /// The digest of all but the `privateParameters`.
    package var secureDigest: String? { element["op-secure-digest"] }
    /// The names of the parameters that cannot be reloaded.
    package var restartParameters: Set<String>? { names("op-force-restart") }
    package var privateParameters: Set<String>? { names("op-secure-params") }

    private func names(_ attribute: String) -> Set<String>? {
        element[attribute].map { Set($0.split(separator: " ").map(String.init)) }
    }
}

// MARK: - Meaning

extension RecordedOperation {
    /// The state in which an operation leaves its resource.
    package enum Outcome: Sendable {
        /// A probe or a monitor has found no resource, and that is no failure.
        case absent
        case stopped, starting, started, demoted, promoted, failed
    }

    /// Compares the result with the expected one. Missing attributes are treated as success.
    package var evaluation: OperationEvaluation {
        OperationEvaluation(
            status: status ?? (statusText == nil ? .done : .error), code: code, expected: expectedCode ?? .ok,
            isProbe: isProbe)
    }

    package var isFailure: Bool { evaluation.isFailure }

    /// Whether the node has started the resource or seen it running, whatever the agent says now.
    package var isKnownToRun: Bool { hold == .started || hold == .promoted }

    /// Whether it is a probe that has failed with "not installed" or "invalid parameter".
    package var isProbeThatCannotRun: Bool {
        isProbe && (code == .notInstalled || code == .invalidParameter || status == .notInstalled)
    }

    /// Whether such a probe counts as having found the resource stopped, because it cannot be active on that node.
    package var isMaskedProbeFailure: Bool { isProbeThatCannotRun && !isKnownToRun }

    /// It is `nil` if the entry says nothing about the state of the resource.
    package var outcome: Outcome? {
        let name = name
        if name == "notify" { return nil }
        if isPending { return ["start": .starting, "stop": .stopped, "promote": .started, "demote": .demoted][name] }
        let result = evaluation
        if result.foundNothing, !isKnownToRun { return .absent }
        guard result.status == .done else { return .failed }
        switch (name, result.code.withoutDegradation) {
        case ("stop", .ok): return .stopped
        case ("demote", .ok): return .demoted
        case ("promote", .ok), ("monitor", .runningPromoted): return .promoted
        case (_, .ok): return .started
        case ("monitor", .notRunning) where !result.isFailure: return .absent
        default: return .failed
        }
    }
}

// MARK: - Order

extension RecordedOperation {
    /// The entries may be from different nodes.
    package func isNewer(than other: RecordedOperation) -> Bool { Self.compare(self, other) > 0 }

    /// Compares two entries chronologically. The result is negative if the first is older.
    static func compare(_ a: RecordedOperation, _ b: RecordedOperation) -> Int {
        let node = a.node
        let isSameNode = node == b.node || node?.lowercased() == b.node?.lowercased()
        if isSameNode, a.id == b.id { return 0 }
        let first = a.call ?? -1
        let second = b.call ?? -1
        if first == -1, second == -1 { return 0 }
        if isSameNode, first >= 0, first < second { return -1 }
        if isSameNode, second >= 0, first > second { return 1 }
        if first >= 0, second >= 0, !isSameNode || first == second {
            let before = a.changed ?? -1
            let after = b.changed ?? -1
            if before >= 0, before < after { return -1 }
            if after >= 0, before > after { return 1 }
            return 0
        }
        guard let x = a.transition, let y = b.transition else { return 0 }
        if x.source.lowercased() != y.source.lowercased() || x.number == y.number {
            if second == -1 { return -1 }
            if first == -1 { return 1 }
        } else if (x.number >= 0 && x.number < y.number) || y.number == -1 {
            return -1
        } else if (y.number >= 0 && x.number > y.number) || x.number == -1 {
            return 1
        }
        return 0
    }

    /// The transition that scheduled the operation, as the UUID of the controller and the transition number. Both come
    /// from `transitionMagic`: `0:0;5:2:0:UUID` gives `UUID` and 2.
    private var transition: (source: String, number: Int64)? {
        guard let magic = transitionMagic, let semicolon = magic.firstIndex(of: ";") else { return nil }
        let parts = magic[magic.index(after: semicolon)...].split(
            separator: ":", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 4, let number = Int64(parts[1]) else { return nil }
        return (String(parts[3]), number)
    }
}

extension [RecordedOperation] {
    /// The highest call ID, or 0 if there is none.
    package var lastCall: Int32 { compactMap { $0.call.flatMap { Int32(exactly: $0) } }.max() ?? 0 }
}
