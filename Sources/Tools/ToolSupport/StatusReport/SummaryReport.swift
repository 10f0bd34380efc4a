import Scheduler
import XMLTree

extension ToolOutput {
    /// Reports the "Cluster Summary" section.
    ///
    /// - Parameter now: in seconds since the epoch.
    mutating func reportSummary(_ status: ClusterStatus, _ view: StatusView, now: Int64, clock: TimeText) {
        let sections = view.sections
        let parts: StatusSections = [.stack, .controller, .times, .counts, .options]
        if !sections.isDisjoint(with: parts) {
            beginSection("Cluster Summary", "summary", view)
            let summary = status.summary
            if sections.contains(.stack) {
                item(label: "Stack", summary.stack, XMLElement("stack", ["type": summary.stack]))
            }
            if sections.contains(.controller) { reportController(status, view) }
            if sections.contains(.times) { reportTimes(summary.lastChange, clock.local(now)) }
            if sections.contains(.counts) { reportCounts(status) }
            if sections.contains(.options) { reportOptions(summary.options) }
            end()
        }
        if sections.contains(.maintenanceMode), reportMaintenance(status.summary.options) { separatesSections = true }
    }

    /// Prints the "Resource management is DISABLED" banner if it applies, and returns whether it did.
    @discardableResult
    mutating func reportMaintenance(_ options: ClusterStatus.Options) -> Bool {
        guard form != .xml, form != .none, options.isInMaintenance || options.stopsAllResources else { return false }
        if options.isInMaintenance {
            verbatim("\n              *** Resource management is DISABLED ***\n")
            verbatim("  The cluster will not attempt to start, stop or recover services\n")
        } else {
            verbatim("\n    *** Resource management is DISABLED ***\n")
            verbatim("  The cluster will keep all resources stopped\n")
        }
        return true
    }

    private mutating func reportController(_ status: ClusterStatus, _ view: StatusView) {
        guard let controller = status.controller else {
            item(
                label: "Current DC", view.emphasis("NONE", .doubtful), XMLElement("current_dc", ["present": "false"]))
            return
        }
        let summary = status.summary
        let isMixed = Set(status.nodes.compactMap(\.featureSet)).count > 1
        let quorum = summary.isQuorate ? "with quorum" : view.emphasis("WITHOUT quorum", .bad)
        item(
            label: "Current DC",
            "\(NodeLines(view: view).displayName(controller)) (version \(summary.version ?? "unknown")) - "
                + (isMixed ? "MIXED-VERSION " : "") + "partition " + quorum,
            XMLElement(
                "current_dc",
                [
                    "present": "true", "version": summary.version ?? "", "name": controller.name, "id": controller.id,
                    "with_quorum": truth(summary.isQuorate), "mixed_version": truth(isMixed),
                ]))
    }

    private mutating func reportTimes(_ change: ClusterStatus.Change, _ now: String) {
        let who =
            (change.user.map { " by \($0)" } ?? "") + (change.client.map { " via \($0)" } ?? "")
            + (change.node.map { " on \($0)" } ?? "")
        item(label: "Last updated", now, XMLElement("last_update", ["time": now]))
        item(
            label: "Last change", " " + (change.time ?? "") + who,
            XMLElement(
                "last_change",
                [
                    "time": change.time ?? "", "user": change.user ?? "", "client": change.client ?? "",
                    "origin": change.node ?? "",
                ]))
    }

    private mutating func reportCounts(_ status: ClusterStatus) {
        let summary = status.summary
        func count(_ number: Int, _ what: String) -> String { "\(number) \(what)\(number == 1 ? "" : "s") configured" }
        var remarks = summary.disabledCount > 0 ? ["\(summary.disabledCount) DISABLED"] : []
        if summary.blockedCount > 0 {
            remarks.append("\(summary.blockedCount) BLOCKED from further action due to failure")
        }
        item(
            count(status.nodes.count, "node"),
            XMLElement("nodes_configured", ["number": String(status.nodes.count)]))
        item(
            count(summary.instanceCount, "resource instance") + bracketed(remarks),
            XMLElement(
                "resources_configured",
                [
                    "number": String(summary.instanceCount), "disabled": String(summary.disabledCount),
                    "blocked": String(summary.blockedCount),
                ]))
    }

    private mutating func reportOptions(_ options: ClusterStatus.Options) {
        item("STONITH of failed nodes \(options.isFencingEnabled ? "enabled" : "disabled")")
        item("Cluster is \(options.isSymmetric ? "symmetric" : "asymmetric")")
        let policy =
            switch options.quorumPolicy {
            case "freeze": "Freeze resources"
            case "demote": "Demote promotable resources and stop all other resources"
            case "ignore": "Ignore"
            case "suicide": "Suicide"
            default: "Stop ALL resources"
            }
        item("No quorum policy: " + policy)
        add(
            XMLElement(
                "cluster_options",
                [
                    "fencing-enabled": truth(options.isFencingEnabled),
                    "fencing-timeout-ms": String(options.fencingTimeout),
                    "stonith-enabled": truth(options.isFencingEnabled),
                    "symmetric-cluster": truth(options.isSymmetric), "no-quorum-policy": options.quorumPolicy,
                    "maintenance-mode": truth(options.isInMaintenance),
                    "stop-all-resources": truth(options.stopsAllResources),
                    "stonith-timeout-ms": String(options.fencingTimeout),
                    "priority-fencing-delay-ms": String(options.priorityFencingDelay),
                ]))
    }
}
