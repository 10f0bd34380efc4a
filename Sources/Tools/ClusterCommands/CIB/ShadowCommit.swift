internal import CIB
internal import ClusterClient
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import ToolReports
internal import XMLTree

/// A copy of the configuration beside that of the cluster, which others may have changed since.
struct ShadowCommit {
    let name: String
    /// The cluster's document as it is now.
    let present: CIBDocument
    /// What is left to be done to it, so that it has the changes of the copy.
    private(set) var patch: CIBPatch
    /// The elements that were changed here and there in different ways.
    private(set) var conflicts: [String] = []
    /// Whether the cluster's configuration is another one than when the copy was made.
    private(set) var liveCIBHasChanged = false
    /// Whether it is known what the copy was made from.
    let isTraceable: Bool

    init(_ name: String, _ copy: CIBDocument, origin: CIBDocument?, present: CIBDocument) {
        self.name = name
        self.present = present
        isTraceable = origin != nil
        let present = present.withoutStatus
        guard let origin else {
            patch = CIBPatch(from: present, to: copy.withoutStatus).configurationOnly
            // Each change raises the epoch, of the copy as well, so a higher one says that the cluster's had others.
            liveCIBHasChanged = present.version.epoch > copy.version.epoch && !patch.changes.isEmpty
            return
        }
        let since = CIBPatch(from: origin.withoutStatus, to: present).configurationOnly
        liveCIBHasChanged = !since.changes.isEmpty
        (patch, conflicts) = CIBPatch(from: origin.withoutStatus, to: copy.withoutStatus).configurationOnly
            .rebased(onto: since)
        conflicts =
            conflicts.map { path in
                path.split(separator: "'").dropFirst().enumerated().filter { $0.offset % 2 == 0 }.last.map {
                    String($0.element)
                } ?? path
            }.uniqued
    }

    /// The cluster's configuration with the changes of the copy.
    func merged() throws(CIBFailure) -> XMLElement {
        var document = present
        let origin = CIBOrigin(node: "", client: "", user: "", seconds: 0)
        try document.apply(CIBChange([.patch(patch)], origin: origin))
        return document.configuration
    }
}

extension Session {
    func shadowCommit(_ name: String) throws(CommandFailure) -> ShadowCommit {
        ShadowCommit(
            name, try shadows.read(name), origin: shadows.origin(of: name), present: try clusterDocument())
    }

    /// Brings the changes made on a copy to the cluster, and leaves alone what was changed there meanwhile.
    ///
    /// - Throws: `.outdated` when both changed the same; when forced, the copy takes the place of everything.
    func commitShadow(_ name: String) throws(CommandFailure) {
        let copy = try shadowCommit(name)
        options.place = .cluster
        var draft = ConfigurationDraft(copy.present)
        if options.forces {
            draft.configuration = try shadows.read(name).configuration
        } else {
            let program = "\(programName) cib"
            guard copy.isTraceable || !copy.liveCIBHasChanged else {
                throw CommandFailure(
                    .outdated,
                    "shadow CIB \(name) is not based on the current live configuration, so committing it may revert other changes",
                    advice:
                        "To review the differences, run: \(program) diff \(name). To commit it anyway, run: \(program) commit \(name) --force"
                )
            }
            guard copy.conflicts.isEmpty else { throw conflict(copy, program) }
            do throws(CIBFailure) { draft.configuration = try copy.merged() } catch { throw conflict(copy, program) }
            if copy.liveCIBHasChanged {
                console.note(
                    "the live configuration has changed since shadow CIB \(name) was created; those changes are kept")
            }
        }
        try commit(draft, consequences: .asked)
        // The copy has now what others changed, too: a second commit must not take it back.
        try makeShadow(name, replacing: true)
    }

    private func conflict(_ copy: ShadowCommit, _ program: String) -> CommandFailure {
        let places = copy.conflicts.isEmpty ? "" : ": " + list(copy.conflicts, last: "and")
        return CommandFailure(
            .outdated,
            "nothing was changed: shadow CIB \(copy.name) conflicts with later changes to the live configuration\(places)",
            advice:
                "To start over from the live configuration, run: \(program) reset \(copy.name). "
                + "To overwrite all live changes, run: \(program) commit \(copy.name) --force")
    }
}
