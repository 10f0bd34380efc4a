package import APIMessages
internal import Basics
package import CommandSession
internal import ToolSupport

/// Has the members check now whether they could start the resources, and returns their findings by node name. A node is
/// left out if it cannot be asked, as during an upgrade, or by a user who is restricted by ACLs.
package func readinessFindings(of nodes: [String], _ session: Session) -> [String: [NodeFinding]] {
    var findings: [String: [NodeFinding]] = [:]
    for node in nodes {
        findings[node] = (try? session.connection().ask(node, NodeTask(.readiness))).flatMap(NodeFinding.list)
    }
    return findings
}

/// The files of a resource that are not the same on all nodes that have any of them.
package struct FileDifference: Equatable {
    package let resource: String
    package let paths: [String]
    package let nodes: [String]

    package static func all(in findings: [String: [NodeFinding]]) -> [FileDifference] {
        // By resource, path and node.
        var summaries: [String: [Substring: [String: Substring]]] = [:]
        for (node, all) in findings {
            for finding in all where finding.kind == .file {
                let parts = finding.detail.split(separator: "\t")
                summaries[finding.subject, default: [:]][parts.first ?? "", default: [:]][node] = parts.last
            }
        }
        return summaries.sorted { $0.key < $1.key }.compactMap { resource, files in
            let nodes = Set(files.values.flatMap(\.keys))
            let paths = files.filter { $0.value.count < nodes.count || Set($0.value.values).count > 1 }.keys
            return paths.isEmpty
                ? nil
                : FileDifference(resource: resource, paths: paths.map(String.init).sorted(), nodes: nodes.sorted())
        }
    }

    /// A clause such as "/etc/app.conf differs between n1 and n2".
    package var problem: String {
        let named = paths.count > 4 ? paths.prefix(3) + ["\(paths.count - 3) more files"] : paths
        return
            "\(list(named, last: "and")) \(paths.count == 1 ? "differs" : "differ") between \(list(nodes, last: "and"))"
    }

    package func warning(programName: String) -> String {
        "\(problem), so \(resource) may behave differently after a failover. To compare and copy, run on the node with "
            + "the right version: \(programName) resource sync \(resource)"
    }
}

/// Names the places of some data, as in "/srv/a and the volume b".
package func dataSummary(_ places: [String]) -> String {
    let places = places.uniqued
    return list(places.count > 5 ? places.prefix(4) + ["\(places.count - 4) more places"] : places, last: "and")
}

/// Returns a warning for each reason for which `crm protect` would not accept an application as it is now.
package func applicationRisks(_ activity: NodeStatus, programName: String) -> [String] {
    let data = activity.findings(.localData)
    var lines = data.map(\.subject).uniqued.map { id in
        let own = data.filter { $0.subject == id }
        return
            "\(id) keeps data on \(list(own.map(\.node).uniqued, last: "and")) that it would not have on another node: "
            + "\(dataSummary(own.map(\.detail))). To decide what happens to it, run: \(programName) protect \(id)"
    }
    lines += activity.findings(.requiresResource).map { _, id, other in
        "The unit of \(id) depends on that of \(other), but the cluster may put them on different nodes. To keep them "
            + "together, run: \(programName) protect \(id)"
    }
    let obstacles = activity.findings(.obstacle)
    lines += obstacles.map { _, id, problem in
        let nodes = obstacles.filter { $0.subject == id && $0.detail == problem }.map(\.node).uniqued
        return
            "\(id) no longer passes the checks of \"\(programName) protect \(id)\" on \(list(nodes, last: "and")): \(problem)"
    }
    return lines.uniqued
}

/// Returns the status warnings about applications at risk, dead links, nodes that are not ready, files that differ,
/// leftover processes and ignored health checks.
package func applicationWarnings(_ activity: NodeStatus, programName: String) -> [String] {
    var lines = Array(applicationRisks(activity, programName: programName).prefix(5))
    lines += activity.findings(.largeFiles).prefix(5).map { "\($0.node) \($0.detail)" }
    for (node, link, resources) in grouped(activity.findings(.linkDown)) {
        let named = resources.count > 3 ? resources.prefix(2) + ["\(resources.count - 2) more addresses"] : resources
        lines.append(
            "\(link) on \(node) has no carrier or no address, so clients cannot reach \(list(named, last: "and")) there. "
                + "To see which, run there: ip address show \(link)")
    }
    // A missing unit has a warning of its own.
    let explained = activity.findings(.unitMissing).map { [$0.node, $0.subject] }
    let unready = activity.findings(.notReady).filter { !explained.contains([$0.node, $0.subject]) }
    for (node, reason, resources) in grouped(unready).prefix(5) {
        lines.append(
            "\(node) is not ready to run \(list(Array(resources.prefix(5)), last: "or")), because \(reason). After fixing that, run: "
                + "\(programName) check survive")
    }
    lines += grouped(activity.findings(.notValidated)).map { node, reason, resources in
        "\(node) does not run validate-all for \(list(Array(resources.prefix(5)), last: "or")), because \(reason). "
            + "Enable that, or remove readiness-check=true."
    }
    lines += FileDifference.all(in: activity.findings).prefix(5).map { $0.warning(programName: programName) }
    lines += activity.findings(.leftRunning).prefix(5).map { node, id, processes in
        "The last stop of \(id) on \(node) left \(processes) running. To have future stops end such processes, run: "
            + "\(programName) resource meta \(id) set leftover-processes terminate. If they should stay, set it to keep."
    }
    func ignoredChecks(_ kind: NodeFinding.Kind, advice: (String) -> String) -> [String] {
        activity.findings(kind).map {
            "The health check of \($1) on \($0) is being ignored, because \($2)" + advice($1)
        }
    }
    let mistaken = ignoredChecks(.healthCheckNeverPassed) {
        ". To correct it, run: \(programName) configure edit \($0)"
    }
    return lines + (mistaken + ignoredChecks(.healthCheckIgnored) { _ in "" }).prefix(5)
}

/// Merges the findings that have the same node and detail, so that they share one warning. The order is kept.
private func grouped(
    _ findings: [(node: String, subject: String, detail: String)]
) -> [(node: String, detail: String, subjects: [String])] {
    findings.map { [$0.node, $0.detail] }.uniqued.map { key in
        (key[0], key[1], findings.filter { [$0.node, $0.detail] == key }.map(\.subject))
    }
}
