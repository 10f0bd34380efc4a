import Agents
import Basics
import CIBReading
import XMLTree

/// The result of comparing the parameter digests in an operation's history entry with those of the current
/// configuration. `restart` means that a change requires a restart, `mismatch` is any other change, and `unknown` means
/// that the entry has no digest.
enum DigestComparison: Sendable { case matches, unknown, mismatch, restart }

struct DigestKey: Hashable, Sendable {
    var node: NodeIndex
    var resource: ResourceIndex
    var task: String
    var interval: UInt32
}

/// The digests of an operation's currently configured parameters.
struct OperationDigests: Sendable {
    var all = ""
    var restart: String?
    var secure = ""
    var comparison = DigestComparison.matches
}

/// Calculates the parameter digest that history entries record as `op-digest`.
package enum OperationDigest {
    private static let bookkeeping: Set<String> = [
        "id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip",
    ]

    /// Returns the digest of an action's attributes. Meta-attributes are excluded, except for a recurring operation's
    /// timeout.
    package static func of(attributes: [String: String]) -> String {
        let interval = TextValue.leadingInteger(attributes["CRM_meta_interval"]) ?? 0
        return of(filter(attributes, timeout: interval != 0 ? attributes["CRM_meta_timeout"] : nil))
    }

    static func filter(_ values: [String: String], timeout: String?) -> [String: String] {
        var result = values.filter { !$0.key.hasPrefix("CRM_meta_") && !bookkeeping.contains($0.key) }
        if let timeout { result["CRM_meta_timeout"] = timeout }
        return result
    }

    static func of(_ values: [String: String]) -> String { parameterDigest(values.map { ($0.key, $0.value) }) }
}

extension SchedulerContext {
    /// Compares the digests of a history entry with those of the current configuration.
    mutating func compareDigests(_ resource: ResourceIndex, _ entry: RecordedOperation, on node: NodeIndex)
        -> OperationDigests
    {
        let interval = entry.interval
        let task = entry.name ?? ""
        let key = DigestKey(node: node, resource: resource, task: task, interval: interval)
        let wasExpired = state.expiredRecurring.contains(
            ExpiredOperation(resource: resource, node: node, entry: entry.id ?? ""))
        let recordedRestart = wasExpired ? "calculated-failure-timeout" : entry.restartDigest
        var digests =
            shared.digests[key]
            ?? calculateDigests(
                resource, task, interval, on: node, entry, withRestart: recordedRestart != nil,
                secure: state.input.options.isSanitized)
        if let calculated = digests.restart, let recordedRestart, calculated != recordedRestart {
            digests.comparison = .restart
        } else if let recorded = entry.digest {
            if recorded != digests.all {
                if !(interval == 0 && digests.comparison == .restart) { digests.comparison = .mismatch }
            } else {
                digests.comparison = .matches
            }
        } else {
            digests.comparison = .unknown
        }
        shared.digests[key] = digests
        return digests
    }

    mutating func calculateDigests(
        _ resource: ResourceIndex, _ task: String, _ interval: UInt32, on node: NodeIndex, _ entry: RecordedOperation?,
        withRestart: Bool, secure: Bool
    ) -> OperationDigests {
        var result = OperationDigests()
        var all: [String: String] = [:]
        if let name = remoteAddress(of: resource) { all["addr"] = name }
        for (name, value) in parameters(of: resource, on: node) where all[name] == nil { all[name] = value }
        let definition = definition(resource, task, interval, includingDisabled: true)
        var own: [String: String] = [:]
        var context = RuleContext()
        context.nodeAttributes = state.nodes[node].attributes
        collectPairs(definition?.element, "instance_attributes", context, into: &own)
        if interval == 0, !own.isEmpty { result.comparison = .restart }
        for (name, value) in own where all[name] == nil { all[name] = value }
        let timeout = interval > 0 ? readOperationMeta(resource, task, interval, definition, on: node)["timeout"] : nil
        let filtered = OperationDigest.filter(all, timeout: timeout)
        result.all = OperationDigest.of(filtered)
        if secure { result.secure = secureDigest(resource, node, entry, filtered, result.all) }
        if let entry, withRestart {
            var restart = filtered
            if let wanted = entry.restartParameters {
                restart = restart.filter { wanted.contains($0.key) }
            }
            result.restart = restart.count == filtered.count ? result.all : OperationDigest.of(restart)
        }
        return result
    }

    /// Calculates an operation's `op-secure-digest`, which excludes private parameters such as passwords. The algorithm
    /// changed in feature set 3.16.0, so the one that matches the history entry is used.
    ///
    /// - Parameters:
    ///   - all: All parameters of the operation.
    ///   - digest: The digest of `all`, which is reused if no parameter is private.
    private mutating func secureDigest(
        _ resource: ResourceIndex, _ node: NodeIndex, _ entry: RecordedOperation?, _ all: [String: String],
        _ digest: String
    ) -> String {
        let hidden: Set<String> = entry.map { $0.privateParameters ?? [] } ?? ["passwd", "password", "user"]
        let version = entry?.featureSet ?? state.input.cib["crm_feature_set"] ?? GraphAttribute.featureSet
        if version == GraphAttribute.featureSet || compareVersions(version, "3.16.0") >= 0 {
            let shown = all.filter { !hidden.contains($0.key) }
            return shown.count == all.count ? digest : OperationDigest.of(shown)
        }
        let isDevice = state.resources[resource].agent?.isFencing == true
        let own = OperationDigest.filter(parameters(of: resource, on: node), timeout: nil)
        return OperationDigest.of(
            own.filter { !hidden.contains($0.key) && !(isDevice && $0.key.hasPrefix("pcmk_")) })
    }
}
