package import Agents
internal import XMLTree

/// Digests of the parameters that an operation ran with. The scheduler uses them to detect configuration changes.
///
/// - Source: The output of Pacemaker 2.1's `crm_resource --digests`. Any difference makes Pacemaker's scheduler restart
///   the resource.
package struct OperationDigests: Sendable, Equatable {
    /// The digest of all parameters (`op-digest`).
    package var all = ""
    /// The digest of the parameters whose change requires a restart (`op-restart-digest`), or `nil` if the agent cannot
    /// reload.
    package var restart: String?
    /// The names of the parameters whose change requires a restart, formatted for `op-force-restart`, or `nil` if the
    /// agent cannot reload.
    package var restartParameters: String?
    /// The digest of the non-private parameters (`op-secure-digest`), or `nil` if no parameter is private.
    package var secure: String?
    /// The names of the private parameters, formatted for `op-secure-params`, or `nil` if there are none.
    package var secureParameters: String?

    package init() {}

    /// Makes the next parameter change cause a restart instead of a reload. The restart digest is set to an empty
    /// string, which never matches; omitting it would leave the previously recorded digest in the CIB.
    mutating func disableReload() { restart = "" }
}

extension OperationDigests {
    /// Computes the digests of a request.
    ///
    /// - Parameter metadata: The agent's metadata. Without it, only the digest of all parameters is computed.
    package init(_ request: OperationRequest, metadata: AgentMetadata?) {
        let parameters = Self.relevant(request)
        all = Self.digest(parameters)
        guard let metadata, Self.recordsRestartDigests(request.operation) else { return }
        let names = metadata.parameters.map(\.name)
        if request.interval == .zero, let forced = Self.restartParameters(metadata) {
            let forcedNames = Set(forced)
            restart = Self.digest(parameters.filter { forcedNames.contains($0.name) })
            restartParameters = Self.list(forced)
        }
        let hidden = Set(metadata.privateParameters)
        if !hidden.isEmpty {
            secure = Self.digest(parameters.filter { !hidden.contains($0.name) })
            // Pacemaker lists the names in reverse metadata order.
            secureParameters = Self.list(names.reversed().filter { hidden.contains($0) })
        }
    }

    /// Whether the history entry of this operation includes `op-restart-digest` and `op-secure-digest` in addition to
    /// `op-digest`.
    static func recordsRestartDigests(_ operation: String) -> Bool {
        [
            "start", "monitor", "promote", "demote", "reload", "reload-agent", "migrate_to", "migrate_from", "notify",
        ].contains(operation)
    }

    /// Returns the parameters whose change requires a restart, in reverse metadata order, or `nil` if the agent cannot
    /// reload.
    private static func restartParameters(_ metadata: AgentMetadata) -> [String]? {
        guard metadata.reloadOperation != nil else { return nil }
        // Before API 1.1, `unique` also meant "cannot be reloaded".
        let needsRestart =
            { metadata.implementsOCF11 ? !$0.isReloadable : $0.isUnique } as (AgentMetadata.Parameter) -> Bool
        return metadata.parameters.reversed().filter(needsRestart).map(\.name)
    }

    /// Returns the parameters that go into a digest. Meta-attributes are excluded, except for a recurring operation's
    /// timeout.
    private static func relevant(_ request: OperationRequest) -> [XMLElement.Attribute] {
        let ignored = ["id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip"]
        let isRecurring = request.interval != .zero
        return request.attributes.filter {
            if $0.name == "CRM_meta_timeout" { return isRecurring }
            return !$0.name.hasPrefix("CRM_meta_") && !ignored.contains($0.name)
        }
    }

    private static func digest(_ parameters: [XMLElement.Attribute]) -> String {
        parameterDigest(parameters.map { ($0.name, $0.value) })
    }

    private static func list(_ names: [String]) -> String {
        names.isEmpty ? "" : "  " + names.joined(separator: " ") + "  "
    }
}
