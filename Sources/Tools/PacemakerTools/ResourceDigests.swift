internal import Agents
internal import Basics
internal import CIBReading
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The digests of the parameters that a resource would be started with on a node. The cluster compares them to decide
/// whether a restart is needed. Front ends write them to the operation history to apply a change without a restart.
///
/// - Source: `crm_resource --digests` of Pacemaker 2.1.5.
struct ResourceDigests {
    private let id: String
    private let node: String
    /// The interval of a recurring operation, or zero for a start.
    private let interval: Duration
    private let parameters: [String: String]
    /// The history entry of the resource's last start on the node.
    private let entry: RecordedOperation?

    /// Calculates the digests of resource `id` on `node`.
    ///
    /// - Parameter overrides: `NAME=VALUE` words that override parameters, `CRM_meta_interval` or `CRM_meta_timeout`.
    init(of id: String, on node: String, in input: SchedulerInput, overrides: [String]) throws(CommandFailure) {
        self.id = id
        self.node = node
        var parameters = readParameters(input, of: id, on: node) ?? [:]
        for text in overrides {
            let sides = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard sides.count == 2 else { throw .usage("invalid parameter \"\(text)\", expected NAME=VALUE") }
            parameters[sides[0]] = sides[1]
        }
        interval = Duration(intervalText: parameters["CRM_meta_interval"].map { $0 + "ms" } ?? "0") ?? .zero
        let timeout = parameters["CRM_meta_timeout"]
        parameters = parameters.filter { !$0.key.hasPrefix("CRM_meta_") }
        if interval > .zero { parameters["CRM_meta_timeout"] = timeout }
        self.parameters = parameters
        let entries = StatusSection(inCIB: input.cib).history(of: id, onNodeNamed: node)?.entries ?? []
        entry = entries.first { $0.name == "start" } ?? entries.first { $0.restartParameters != nil }
    }

    func report(_ output: inout ToolOutput) {
        output.begin(
            nil,
            XMLElement(
                "digests",
                ["resource": id, "node": node, "task": "start", "interval": "\(interval.milliseconds)ms"]))
        report("all", "all parameters", parameters, &output)
        let plain = parameters.filter { !$0.key.hasPrefix("CRM_meta_") }
        if let secret = entry?.privateParameters {
            report("nonprivate", "non-private parameters", plain.filter { !secret.contains($0.key) }, &output)
        }
        if let restarting = entry?.restartParameters {
            let values = plain.filter { restarting.contains($0.key) }
            report("nonreloadable", "non-reloadable parameters", values, &output)
        }
        output.end()
    }

    private func report(_ type: String, _ title: String, _ values: [String: String], _ output: inout ToolOutput) {
        let digest = parameterDigest(values.map { ($0.key, $0.value) })
        var element = XMLElement("parameters")
        for (name, value) in values.sorted(by: { $0.key > $1.key }) { element[name] = value }
        output.item("\(digest) (\(title))", XMLElement("digest", ["type": type, "hash": digest], children: [element]))
    }
}
