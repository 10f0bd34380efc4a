internal import APIMessages
internal import Agents
internal import CIBReading
internal import ClusterCommands
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import PostgreSQLSetup
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `unprotect NAME`: undoes `protect`.
package let unprotectCommand = Command(
    "unprotect", "Remove a protected application from the cluster", usage: ["NAME"],
    details: """
        Stops the application and its addresses, and deletes their resources and constraints. A unit that was running is
        then enabled and started in systemd on the same nodes, so it is down for the length of one restart.
        A PostgreSQL database is handed back to systemd on the node of its primary.
        """, words: [.resource]
) { session, arguments in
    guard let name = arguments.word(0), arguments.words.count == 1 else {
        throw CommandFailure.usage("unprotect: expected one name")
    }
    _ = try requireWorkingCluster(for: "removing an application", session)
    if try removeDatabase(name, session) { return }
    let draft = try session.currentDraft()
    let owner = ConfigurationReader(draft.configuration).primitives {
        $0["class"] == "systemd" && AgentReference(of: $0)?.unitName == AgentReference(.systemd, name).unitName
    }
    let id = draft.resource(name) == nil ? owner.first?.id ?? name : name
    let agent = AgentReference(of: try draft.requireResource(id, ofKind: "primitive"))
    guard agent?.hasApplicationOutput == true || draft.resource("g-\(id)") != nil else {
        let application = draft.container(of: id)?.id.flatMap { $0.hasPrefix("g-") ? $0.dropFirst(2) : nil }
        throw CommandFailure.usage(
            "\(id) is not an application that protect has added",
            advice: application.map { "To remove its application, run: \(session.programName) unprotect \($0)" }
                ?? "To delete a stopped resource, run: \(session.programName) configure delete \(id)")
    }
    let ids = try protectedAddresses(of: id, in: draft) + [id]
    func places(_ id: String) throws(CommandFailure) -> [String] {
        try session.status().resources(named: id).flatMap(\.instances).flatMap(\.places).map(\.node).uniqued.sorted()
    }
    if try session.status().resources(named: id).contains(where: { $0.any { !$0.isManaged } }) {
        throw CommandFailure(
            .unavailable, "\(id) is unmanaged, so the cluster cannot stop it",
            advice: "First run: \(session.programName) resource manage \(id)")
    }
    let unit = agent?.standard == .systemd ? agent?.unitName : nil
    let nodes = unit == nil ? [] : try places(id)
    let handover = nodes.isEmpty ? "" : " systemd will then start \(unit ?? "") again on \(list(nodes, last: "and"))."
    try confirm(session, "\(list(ids, last: "and")) will be stopped and deleted.\(handover)")

    let tops = ids.map(draft.outermost).uniqued
    session.facilities.interruptions.hold()
    defer { session.facilities.interruptions.release() }
    session.options.waitLimit = max(session.options.waitLimit, 600)
    let advice = "Nothing was deleted. To find out why, run: \(session.programName) status"
    try stopForRemoval(tops, wereRunning: !places(id).isEmpty, session) { try session.waitUntilIdle(advice: advice) }
    session.invalidateCachedCIB()
    for resource in ids {
        guard let node = try places(resource).first else { continue }
        throw CommandFailure(.failure, "\(resource) did not stop on \(node)", advice: advice)
    }
    try session.edit(checks: false) { draft throws(CommandFailure) in
        for resource in ids { _ = try draft.delete(resource) }
    }
    session.console.note("stopped and deleted \(list(ids, last: "and"))")
    guard let unit else { return }
    if ids.count > 1, !nodes.isEmpty {
        session.console.warning(
            "the virtual address is gone. If \(unit) listens only on it, assign it to the node, and restart the unit")
    }
    if nodes.isEmpty {
        session.console.warning(
            "\(unit) was not running, and now starts on no node. To hand it back to systemd, run on one node: systemctl enable --now \(unit)"
        )
    }
    for node in nodes {
        do throws(CommandFailure) {
            _ = try session.connection().ask(node, NodeTask(.unit, ["enable-now", unit]))
        } catch {
            throw CommandFailure(
                .failure, "systemd did not start or enable \(unit) on \(node): \(error.message)",
                advice: "To see why, run there: systemctl status \(unit)")
        }
        session.console.note("enabled and started \(unit) in systemd on \(node)")
    }
}

/// Returns the IDs of an application's addresses.
///
/// - Throws: If the application is grouped with anything else, which it may not be able to run without.
private func protectedAddresses(of id: String, in draft: ConfigurationDraft) throws(CommandFailure) -> [String] {
    let groups = [draft.resource("g-\(id)"), draft.container(of: id)].compactMap { $0?.name == "group" ? $0 : nil }
    let others = groups.flatMap { $0.children("primitive") }.compactMap(\.id).uniqued.filter { $0 != id }
    let constraints = draft.configuration.child("constraints")?.children ?? []
    let own = [id, "g-\(id)", "\(id)-clone"] + others
    var partners = others.filter { !$0.hasPrefix("\(id)-vip") }
    for constraint in constraints where constraint.name != "rsc_location" {
        let named = constraint.constrainedResources
        if named.contains(where: own.contains) { partners += named.filter { !own.contains($0) } }
    }
    guard partners.isEmpty else {
        throw CommandFailure(
            .failure, "\(id) is tied to \(list(partners.uniqued, last: "and")), which protect did not create",
            advice: "Remove that group member or constraint first, or stop and delete the resources yourself.")
    }
    return others
}
