internal import APIClient
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// The changes in a shadow CIB, compared with the live CIB, which may have changed since the shadow was created.
struct ShadowCommit {
    let name: String
    /// The live configuration with the shadow's changes.
    let draft: ConfigurationDraft
    /// The changes to the live CIB that contradict the shadow's, in words.
    let conflicts: [String]
    /// Whether the live configuration has changed since the shadow was created.
    let liveCIBHasChanged: Bool

    /// - Parameter origin: The CIB that the shadow was created from. If it is `nil`, the shadow replaces the whole
    ///   configuration.
    init(_ name: String, _ copy: CIBDocument, origin: CIBDocument?, present: CIBDocument, _ owned: ClusterOwnedSettings)
    {
        self.name = name
        var changes = ConfigurationDraft(origin ?? present)
        changes.configuration = copy.configuration
        changes.notes = owned.preserve(in: &changes, keepsName: origin == nil)
        let merged = RebasedDraft(changes, onto: present)
        (draft, conflicts) = (merged.draft, merged.conflicts)
        // Every change increments the epoch, in the shadow too, so a higher live epoch means that the live CIB has
        // other changes.
        liveCIBHasChanged =
            origin.map { $0.configuration != present.configuration }
            ?? (present.version.epoch > copy.version.epoch && draft.isChanged)
    }

    var conflictText: String {
        "shadow CIB \(name) conflicts with later changes to the live configuration: "
            + conflicts.joined(separator: "; ")
    }

    /// The changes that the commit makes to the live CIB.
    func patch() throws(CommandFailure) -> CIBPatch {
        do {
            return CIBPatch(changes: CIBPatch(from: draft.base, to: try CIBDocument(draft.edited)).changes)
        } catch { throw CommandFailure(error) }
    }
}

/// - Parameter overwrites: Whether to discard the changes made to the live CIB since the shadow was created.
func shadowCommit(_ name: String, overwrites: Bool = false, _ session: Session) throws(CommandFailure) -> ShadowCommit {
    ShadowCommit(
        name, try session.shadows.read(name), origin: overwrites ? nil : session.shadows.origin(of: name),
        present: try ShadowTransfer(session).liveDocument(), ClusterOwnedSettings(session))
}

/// Applies a shadow CIB's changes to the cluster, keeping changes made to the live CIB in the meantime.
///
/// - Throws: `.outdated` on a conflict. With `--force`, the shadow replaces the whole configuration instead.
func commitShadow(_ name: String, _ session: Session) throws(CommandFailure) {
    let copy = try shadowCommit(name, overwrites: session.options.forces, session)
    session.options.place = .cluster
    let program = "\(session.programName) cib"
    guard copy.conflicts.isEmpty else {
        throw CommandFailure(
            .outdated, "nothing was changed: " + copy.conflictText,
            advice:
                "To start over from the live configuration, run: \(program) reset \(name). "
                + "To overwrite all live changes, run: \(program) commit \(name) --force")
    }
    if copy.liveCIBHasChanged, !session.options.forces {
        guard session.shadows.origin(of: name) != nil else {
            throw CommandFailure(
                .outdated,
                "shadow CIB \(name) is not based on the current live configuration, so committing it may revert other changes",
                advice:
                    "To review the differences, run: \(program) diff \(name). To commit it anyway, run: \(program) commit \(name) --force"
            )
        }
        session.console.note(
            "the live configuration has changed since shadow CIB \(name) was created; those changes are kept")
    }
    try session.editor.commit(copy.draft, consequences: .confirm)
    // Reset the shadow to include the live changes, so that a second commit does not revert them.
    try ShadowTransfer(session).create(name, replacing: true)
}
