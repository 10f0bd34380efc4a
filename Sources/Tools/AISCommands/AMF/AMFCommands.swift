internal import CRMSyntax
package import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `lockstep amf`: runs applications that are written for the Availability Management Framework.
package let amfLevel = CommandLevel(
    "amf", [], "Configure AMF applications from an amf.conf file", [convertCommand, loadCommand])

private let convertCommand = Command(
    "convert", "Print the resources and constraints for an amf.conf file", usage: ["FILE"],
    details: "The output is in crmsh syntax. The cluster is not changed, and need not be running.", words: [.file]
) { session, arguments in
    session.console.write(try convert(arguments, session).text)
}

private let loadCommand = Command(
    "load", "Make the cluster run the applications in an amf.conf file", usage: ["FILE"],
    details: """
        The file describes all AMF applications in the cluster. Resources and constraints whose IDs start with \
        \(AMFConversion.prefix) are replaced, or deleted if the file no longer needs them.
        """, words: [.file]
) { session, arguments in
    let conversion = try convert(arguments, session)
    for node in conversion.nodes.sorted() {
        do throws(CommandFailure) { _ = try session.nodes.element(node) } catch {
            guard error.code == .noSuchObject else { throw error }
            throw CommandFailure.noSuchObject(
                "saAmfNodeClmNode=\(node) does not name a cluster node",
                advice: "To list the nodes, run: \(session.programName) node show")
        }
    }
    try requireStoppedWorkloads(for: conversion, session)
    let statements = try splitLines(conversion.text).map { try parseStatement($0.words) }
    try session.editor.edit(consequences: .confirm) { draft throws(CommandFailure) in
        for id in orderedObjects(of: draft.configuration).filter({ $0.section != "nodes" }).map(\.id)
        where id.hasPrefix(AMFConversion.prefix) && !conversion.ids.contains(id) && draft.object(id) != nil {
            _ = try draft.delete(id)
        }
        for statement in statements { try draft.add(statement, .replace) }
    }
}

/// Refuses to move a CSI out of a running resource, because it could briefly be active in both resources.
private func requireStoppedWorkloads(for conversion: AMFConversion, _ session: Session) throws(CommandFailure) {
    var affected: [String] = []
    for workload in try session.connection().query(xpath: "//primitive[@type='AMFWorkload']") {
        let lists = workload.values(in: "instance_attributes").filter { $0.name == "csis" }
        guard let id = workload.id, lists.contains(where: { conversion.takesOver(csis: $0.value, from: id) }) else {
            continue
        }
        if try session.cluster.status().resources(named: id).contains(where: \.isPartlyActive) {
            affected.append(id + "-clone")
        }
    }
    guard !affected.isEmpty else { return }
    throw CommandFailure(
        .unsafe, "the file moves service instances from a running resource to another one",
        advice:
            "Before you load it, run: \(session.programName) resource stop \(affected.joined(separator: " ")) --wait")
}

private func convert(_ arguments: Arguments, _ session: Session) throws(CommandFailure) -> AMFConversion {
    guard arguments.words.count == 1 else {
        throw .usage("expected the name of an amf.conf file, or - for standard input")
    }
    let path = arguments.words[0]
    let (text, source) = (try readTextFile(path, limit: 16 << 20), inputName(path))
    let conversion: AMFConversion
    do { conversion = try AMFConversion(text) } catch { throw CommandFailure(.dataError, "\(source), \(error)") }
    for warning in conversion.warnings { session.console.warning("\(source), \(warning)") }
    return conversion
}
