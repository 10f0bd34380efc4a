internal import Agents
import Basics
import CIBReading
package import JSONText
package import Scheduler

extension ClusterStatus {
    /// Returns the status as the members of a JSON object.
    ///
    /// - Parameter now: when the status was read, in seconds since the epoch.
    package func json(now: Int64) -> KeyValuePairs<String, JSON?> {
        [
            "time": .integer(now), "controller": controller.map { .string($0.name) } ?? .null,
            "version": .string(summary.version ?? "unknown"), "quorate": .bool(summary.isQuorate),
            "last_change": .string(summary.lastChange.time ?? ""),
            "maintenance": .bool(summary.options.isInMaintenance), "fencing": .bool(summary.options.isFencingEnabled),
            "nodes": .array(nodes.map(json)), "resources": .array(resources.map(\.json)),
            "failures": .array(failures.map(\.json)),
            "bans": bans.isEmpty ? nil : .array(bans.map(\.json)),
            "tickets": tickets.isEmpty ? nil : .array(tickets.map(\.json)),
        ]
    }

    private func json(_ node: NodeCondition) -> JSON {
        let state = node.isUnclean ? "unclean" : node.isPending ? "pending" : node.isOnline ? "online" : "offline"
        let failed = histories.filter { $0.node == node.name }.flatMap(\.resources).filter { $0.failCount > .zero }
        return .object([
            "name": .string(node.name), "id": .string(node.id), "state": .string(state),
            "standby": .bool(node.isStandby || node.isStandbyAfterFailure), "maintenance": .bool(node.isInMaintenance),
            "controller": .bool(node.isController), "shutdown": .bool(node.isShuttingDown),
            "resources": .integer(Int64(node.running.count)),
            "attributes": .array(
                node.attributes.map { .object(["name": .string($0.name), "value": .string($0.value)]) }),
            "fail_counts": failed.isEmpty
                ? nil
                : .array(
                    failed.map {
                        .object(["resource": .string($0.name), "count": .integer(Int64($0.failCount.value))])
                    }),
        ])
    }
}

extension ResourceCondition {
    fileprivate var json: JSON {
        var agent: JSON?
        var word = "primitive"
        switch kind {
        case .primitive(let name): agent = .string(name.shortName)
        case .group: word = "group"
        case .clone: word = "clone"
        case .bundle: word = "bundle"
        }
        let isPrimitive = agent != nil
        return .object([
            "id": .string(name), "kind": .string(word), "agent": agent,
            "role": isPrimitive ? .string(role.description) : nil, "active": .bool(isPartlyActive),
            "nodes": isPrimitive
                ? .array(
                    places.map { .object(["name": .string($0.node), "role": .string(role.description)]) }) : nil,
            "target_role": targetRole.map { .string(TextValue.role($0)?.description ?? $0) },
            "managed": .bool(isManaged), "failed": .bool(any(\.hasFailed)), "blocked": .bool(any(\.isBlocked)),
            "orphaned": isOrphaned ? .bool(true) : nil, "pending": pending.map(JSON.string),
            "promotable": word == "clone" ? .bool(isPromotable) : nil,
            "members": isPrimitive ? nil : .array(parts.map(\.json)),
        ])
    }
}

extension FailedAction {
    fileprivate var json: JSON {
        .object([
            "operation": .string(key), "resource": .string(name.resource), "node": .string(node),
            "exit_code": .integer(Int64(code.rawValue)), "exit_status": .string(code.description),
            "exit_reason": exitReason.flatMap { $0.isEmpty ? nil : .string($0) },
            "status": .string(status?.description ?? "unknown"), "call": call.flatMap { Int64($0) }.map(JSON.integer),
            "time": changed.map(JSON.integer),
        ])
    }
}

extension Ban {
    fileprivate var json: JSON {
        .object([
            "id": .string(id), "resource": .string(resource), "node": .string(node),
            "score": .integer(Int64(score.value)), "promoted_only": isForPromotedOnly ? .bool(true) : nil,
        ])
    }
}

extension Ticket {
    fileprivate var json: JSON {
        .object([
            "id": .string(id), "granted": .bool(isGranted), "standby": .bool(isStandby),
            "last_granted": lastGranted.map(JSON.integer),
        ])
    }
}
