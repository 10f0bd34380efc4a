internal import CIB
internal import ClusterClient
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import ToolReports
internal import XMLTree

/// The changes in a shadow CIB, compared with the live CIB, which may have changed since the shadow was created.
struct ShadowCommit {
    let name: String
    /// The current live CIB.
    let present: CIBDocument
    /// The patch that applies the shadow's remaining changes to the live CIB.
    private(set) var patch: CIBPatch
    /// The elements that the shadow and the live CIB changed in conflicting ways.
    private(set) var conflicts: [String] = []
    /// Whether the live configuration has changed since the shadow was created.
    private(set) var liveCIBHasChanged = false
    /// Whether a copy of the CIB that the shadow was created from is available.
    let hasKnownOrigin: Bool

    init(_ name: String, _ copy: CIBDocument, origin: CIBDocument?, present: CIBDocument) {
        self.name = name
        self.present = present
        hasKnownOrigin = origin != nil
        let present = present.withoutStatus
        guard let origin else {
            patch = CIBPatch(from: present, to: copy.withoutStatus).configurationOnly
            // Every change increments the epoch, in the shadow too, so a higher live epoch means that the live CIB has
            // other changes.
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

    /// Returns the live configuration with the shadow's changes applied.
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

    /// Applies a shadow CIB's changes to the cluster, keeping changes made to the live CIB in the meantime.
    ///
    /// - Throws: `.outdated` on a conflict. With `--force`, the shadow replaces the whole configuration instead.
    func commitShadow(_ name: String) throws(CommandFailure) {
        let copy = try shadowCommit(name)
        options.place = .cluster
        var draft = ConfigurationDraft(copy.present)
        if options.forces {
            draft.configuration = try shadows.read(name).configuration
        } else {
            let program = "\(programName) cib"
            guard copy.hasKnownOrigin || !copy.liveCIBHasChanged else {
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
        try commit(draft, consequences: .confirm)
        // Reset the shadow to include the live changes, so that a second commit does not revert them.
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
