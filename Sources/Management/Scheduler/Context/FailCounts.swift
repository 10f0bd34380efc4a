import Agents
import Basics
import CIBReading
import XMLTree

// Fail counts are stored in the node attributes `fail-count-RESOURCE#OPERATION_INTERVAL` and `last-failure-…`.

/// A resource's fail count on one node.
struct FailCount: Sendable {
    var count = Score.zero
    /// The time of the last failure in seconds since the epoch, or 0 if unknown.
    var lastFailure: Int64 = 0
}

extension DecidingPhase {
    /// Returns a resource's fail count on a node.
    ///
    /// - Parameters:
    ///   - effective: Whether to return 0 once `failure-timeout` has passed since the last failure.
    ///   - includingLaunched: Whether to add the failures of resources that run inside this container or virtual
    ///     machine.
    ///   - entry: The history entry to check for `on-fail=block`, which prevents expiry. If `nil`, all are checked.
    mutating func failCount(
        of index: ResourceIndex, on node: NodeIndex, effective: Bool = true, includingLaunched: Bool = false,
        for entry: RecordedOperation? = nil
    ) -> FailCount {
        let resource = state.resources[index]
        let working = placement[index]
        let isUnique = resource.flags.contains(.unique)
        let recorded = resource.historyID ?? resource.id
        let name = isUnique ? recorded : baseName(recorded)
        var result = FailCount()
        for attribute in state.nodes[node].failures[name] where matches(attribute.rest[...], name, isUnique) {
            if attribute.isTime {
                if let time = TextValue.time(attribute.value) { result.lastFailure = max(result.lastFailure, time) }
            } else if let score = TextValue.score(attribute.value) {
                result.count += score
            }
        }
        if result.count > .zero, working.failureExpiration > 0, isBlockedFailure(index, on: node, entry) {
            placement[index].failureExpiration = 0
        }
        let expiration = placement[index].failureExpiration
        if effective, result.count > .zero, result.lastFailure > 0, expiration > 0,
            state.epoch > result.lastFailure + seconds(expiration)
        {
            result.count = .zero
        }
        if includingLaunched, !resource.launched.isEmpty, !state.isBundled(index) {
            for launched in resource.launched {
                let inner = failCount(
                    of: launched, on: node, effective: effective, includingLaunched: true, for: entry)
                result.count = Score(Int64(result.count.value) + Int64(inner.count.value))
                result.lastFailure = max(result.lastFailure, inner.lastFailure)
            }
        }
        if result.count <= .zero { result.lastFailure = 0 }
        return result
    }
}

extension SchedulerContext {
    /// Returns whether a failure attribute belongs to the resource `name`. `rest` is the attribute's name after
    /// `fail-count-` or `last-failure-`, such as `web#monitor_10000`. Unless `isUnique` is true, any clone instance
    /// number may follow the resource name, as in `web:1#monitor_10000`.
    fileprivate func matches(_ rest: Substring, _ name: String, _ isUnique: Bool) -> Bool {
        guard rest.hasPrefix(name) else { return false }
        var tail = rest.dropFirst(name.count)
        if !isUnique, tail.first == ":" {
            let digits = tail.dropFirst().prefix { $0.isASCII && $0.isNumber }
            if digits.isEmpty { return false }
            tail = tail.dropFirst(1 + digits.count)
        }
        guard tail.first == "#", let underscore = tail.lastIndex(of: "_") else { return false }
        let interval = tail[tail.index(after: underscore)...]
        let operation = tail[tail.index(after: tail.startIndex)..<underscore]
        return !operation.isEmpty && !interval.isEmpty && interval.allSatisfy { $0.isASCII && $0.isNumber }
    }

    /// Returns whether the failed operation has `on-fail=block`. Such failures do not expire.
    fileprivate func isBlockedFailure(_ index: ResourceIndex, on node: NodeIndex, _ entry: RecordedOperation?) -> Bool {
        let name = baseName(state.resources[index].id)
        return state.resources[index].operations.contains { operation in
            guard operation.element["on-fail"] == "block" else { return false }
            if let entry { return isFailure(of: operation, name, entry) }
            return (recordedHistory(name, on: state.nodes[node].name)?.entries ?? []).contains {
                $0.name == operation.name && $0.intervalText != nil && isFailure(of: operation, name, $0)
            }
        }
    }

    private func isFailure(of operation: OperationDefinition, _ name: String, _ entry: RecordedOperation) -> Bool {
        guard entry.interval == operation.interval, entry.name?.lowercased() == operation.name.lowercased()
        else { return false }
        if entry.id == "\(name)_last_failure_0" { return true }
        guard entry.id == "\(name)_\(operation.name)_\(operation.interval)" else { return false }
        return entry.code.withoutDegradation != entry.expectedCode
    }

    /// Returns a resource's history on the named node. `name` is the resource's ID in the status section.
    func recordedHistory(_ name: String, on nodeName: String) -> RecordedResource? {
        state.status.history(of: name, onNodeNamed: nodeName)
    }
}

extension DecidingPhase {
    /// Checks whether a resource's fail count on a node has reached `migration-threshold`. If so, returns the resource
    /// to ban from the node (the whole clone, for an anonymous instance); otherwise `nil`.
    mutating func thresholdReached(_ index: ResourceIndex, on node: NodeIndex) -> ResourceIndex? {
        let resource = state.resources[index]
        guard resource.banAfterFailures != .zero, !resource.flags.contains(.ignoreFailure),
            state.nodes[node].failures.hasCounts
        else { return nil }
        let count = failCount(of: index, on: node, includingLaunched: true).count
        guard count > .zero, resource.banAfterFailures <= count else { return nil }
        if count < .infinity, isSparedAsLastInstance(resource, on: node) { return nil }
        return state.placementUnit(of: index)
    }

    /// Whether `keep-last-instance` keeps a clone on a node. The instance there must be healthy again, or none must be.
    private func isSparedAsLastInstance(_ resource: Resource, on node: NodeIndex) -> Bool {
        guard TextValue.isTrue(resource.meta["keep-last-instance"]), !resource.flags.contains(.unique) else {
            return false
        }
        let instances = children(of: resource.root)
        guard !instances.isEmpty, !state.resources[resource.root].isGroup,
            instances.allSatisfy({ state.resources[$0].isPrimitive })
        else { return false }
        let healthy = instances.filter { !placement[$0].flags.contains(.failed) }
            .flatMap { state.resources[$0].activeNodes }.filter(placement.isAvailable)
        return healthy.isEmpty || healthy.contains(node)
    }
}
