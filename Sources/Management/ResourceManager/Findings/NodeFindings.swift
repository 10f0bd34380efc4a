import APIMessages
internal import AccessControl
import Basics

/// Shares what this node has found out about its resources and alerts, and keeps what the other members have shared.
///
/// Findings only inform people. No decision of the cluster depends on them.
struct NodeFindings: Sendable {
    /// The component that a list of findings comes from. Each list is replaced as a whole. The raw values are part of the
    /// protocol.
    enum Source: UInt8, CaseIterable {
        case units = 1
        case links, readiness, output, healthChecks, alerts, recoveries, host
    }

    /// The limits on the findings from one source, and on the bytes of a detail.
    private static let limits = (count: 2000, detail: 4096)

    private var own: [Source: [NodeFinding]] = [:]
    /// This node's lists as the members of the current view know them.
    private var sent: [Source: [NodeFinding]] = [:]
    private var others: [NodeID: [UInt8: [NodeFinding]]] = [:]

    mutating func groupChanged() {
        sent = [:]
        others = [:]
    }

    mutating func replace(_ source: Source, with findings: [NodeFinding], in cluster: ClusterView) -> [ComponentEffect]
    {
        own[source] = findings.prefix(Self.limits.count).map {
            let isQuoted = [.output, .notReady, .notValidated, .obstacle].contains($0.kind)
            let text = isQuoted ? cluster.secrets.masking($0.detail) : $0.detail
            let detail = String(decoding: text.utf8.prefix(Self.limits.detail), as: UTF8.self)
            return NodeFinding(subject: $0.subject, kind: $0.kind, detail: detail)
        }
        return share(in: cluster)
    }

    /// Adds what is known about this node's host, and sends the lists that a new membership does not know yet.
    mutating func membershipSettled(in cluster: ClusterView) -> [ComponentEffect] {
        let isVirtual = cluster.settings.isVirtualMachine
        return replace(
            .host, with: isVirtual ? [NodeFinding(subject: "", kind: .virtualMachine, detail: "")] : [], in: cluster)
    }

    /// Sends the lists that the other members do not know yet.
    private mutating func share(in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettled else { return [] }
        defer { sent = own }
        return Source.allCases.filter { own[$0] ?? [] != sent[$0] ?? [] }.map {
            .send(.findings(source: $0.rawValue, own[$0] ?? []))
        }
    }

    mutating func delivered(_ findings: [NodeFinding], source: UInt8, from node: NodeID, in cluster: ClusterView) {
        if node != cluster.settings.node { others[node, default: [:]][source] = findings }
    }

    /// Returns the findings of the members that have any, by node name.
    func all(in cluster: ClusterView) -> [String: [NodeFinding]] {
        var all = [cluster.settings.nodeName: Source.allCases.flatMap { own[$0] ?? [] }]
        for (node, lists) in others { all[cluster.name(of: node)] = lists.sorted { $0.key < $1.key }.flatMap(\.value) }
        return all.filter { !$0.value.isEmpty }
    }
}
