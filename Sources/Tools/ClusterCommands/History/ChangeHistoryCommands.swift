internal import CIB
internal import ClusterClient
package import ClusterSession
package import CommandLineSupport
internal import ConfigurationLanguage
internal import ToolReports
internal import XMLTree

func showChangesOfConfiguration(_ session: Session, _ arguments: Arguments) throws {
    let changes = try ConfigurationChange.all(root: session.root)
    let wanted = Set(arguments.words.compactMap(Int.init))
    if let word = arguments.words.first(where: { Int($0) == nil }) {
        throw CommandFailure.usage("history changes: \"\(word)\" is not a change number")
    }
    let events = (try? SavedTimeline(root: session.root).events) ?? []
    let adoptions = events.filter { $0.name == "configuration-adopted" }.map(\.seconds)
    for change in changes where wanted.isEmpty || wanted.contains(change.number) {
        let root = change.new.root
        let program = root["update-client"].map { " using \($0)" } ?? ""
        let node = root["update-origin"].map { " on \($0)" } ?? ""
        let author = "\(root["update-user"] ?? "?")\(program)\(node)"
        // A CIB adopted from another node may combine several authors' changes and discard local ones, so its last
        // author is not responsible for all of them.
        let isAdopted = adoptions.contains { change.times.old < $0 && $0 <= change.times.new }
        session.console.printLines(
            session.console.styled("\(change.number)", .bold) + "  \(root["cib-last-written"] ?? "?")  "
                + (isAdopted ? "synchronized from another node; last changed by \(author)" : author),
            hanging: 4)
        let difference = ObjectDifference(from: change.old, to: change.new)
        for line in difference.removed {
            session.console.printLines(session.console.styled("  - " + line, .red), hanging: 4)
        }
        for line in difference.added {
            session.console.printLines(session.console.styled("  + " + line, .green), hanging: 4)
        }
    }
}

/// Reverts one change, keeping later changes.
func undoChange(_ session: Session, _ arguments: Arguments) throws {
    let changes = try ConfigurationChange.all(root: session.root)
    let change: ConfigurationChange?
    if let word = arguments.word(0) {
        change = changes.first { String($0.number) == word }
    } else {
        change = changes.last
    }
    guard let change else {
        throw CommandFailure(
            .noSuchObject, "the configuration change to revert is not in this node's history",
            advice: "To list the changes, run: crm history changes")
    }
    try revertChange(change, session)
    session.console.note(
        "reverted change \(change.number). To review the result, run: \(session.programName) history changes")
}

package func revertChange(_ change: ConfigurationChange, _ session: Session) throws(CommandFailure) {
    var former = change.new.root
    former.withChild("configuration") { $0 = change.old.configuration }
    var patch: CIBPatch
    do { patch = CIBPatch(from: change.new, to: try CIBDocument(former)) } catch { throw CommandFailure(error) }
    (patch.source, patch.target) = (nil, nil)
    let (old, new) = (resourcesByID(in: change.old.configuration), resourcesByID(in: change.new.configuration))
    let advice = "Revert the later changes first. To list them, run: crm history changes"
    try session.edit(consequences: .confirm) { draft throws(CommandFailure) in
        let before = resourcesByID(in: draft.configuration)
        do {
            var document = try CIBDocument(draft.edited)
            let origin = CIBOrigin(node: "", client: session.programName, user: "", seconds: 0)
            try document.apply(CIBChange([.patch(patch)], origin: origin))
            draft.configuration = document.configuration
        } catch {
            throw CommandFailure(
                .failure, "cannot revert change \(change.number) because later changes depend on it: \(error)",
                advice: advice)
        }
        // A patch deletes a group or clone with all its current members, and recreates the former ones as they were.
        let after = resourcesByID(in: draft.configuration)
        for id in before.keys.sorted() where before[id]?.element != after[id]?.element {
            let wasMoved = old[id] != nil && old[id]?.containers != new[id]?.containers
            let wasEditedLater = before[id]?.element != new[id]?.element
            guard old[id]?.element == new[id]?.element || wasMoved && wasEditedLater else { continue }
            throw CommandFailure(
                .failure, "cannot revert change \(change.number) because later changes to \(id) would be lost",
                advice: advice)
        }
    }
}

/// A resource and the IDs of the groups, clones and bundles around it, outermost first.
private typealias NestedResource = (element: XMLElement, containers: [String])

private func resourcesByID(in configuration: XMLElement) -> [String: NestedResource] {
    var resources: [String: NestedResource] = [:]
    func addMembers(of parent: XMLElement, containers: [String]) {
        for element in parent.children where isResource(element) {
            guard let id = element.id else { continue }
            resources[id] = (element, containers)
            addMembers(of: element, containers: containers + [id])
        }
    }
    if let section = configuration.child("resources") { addMembers(of: section, containers: []) }
    return resources
}
