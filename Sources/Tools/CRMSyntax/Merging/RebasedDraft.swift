package import CIB
internal import XMLTree

/// A draft's changes, repeated on a newer CIB. The changes that were made to that CIB in the meantime are kept.
package struct RebasedDraft {
    /// The merged draft, which is based on the newer CIB. It must not be committed if there are `conflicts`.
    package private(set) var draft: ConfigurationDraft
    /// The later changes that contradict the original draft, in words.
    package private(set) var conflicts: [String]

    package init(_ original: ConfigurationDraft, onto present: CIBDocument) {
        let merge = ThreeWayMerge(
            from: original.base.configuration, to: original.configuration, onto: present.configuration)
        (draft, conflicts) = (ConfigurationDraft(present), merge.conflicts)
        (draft.configuration, draft.notes, draft.redirections) = (merge.result, original.notes, original.redirections)
        draft.replaysSavedState = true
        guard conflicts.isEmpty, draft.isChanged, merge.result != original.configuration else { return }
        // Changes to different elements can still contradict each other, as when one deletes what the other refers to.
        let known = Set(Self.inconsistencies(in: present.root) + Self.inconsistencies(in: original.edited))
        conflicts = Self.inconsistencies(in: draft.edited).filter { !known.contains($0) }
    }

    private static func inconsistencies(in root: XMLElement) -> [String] {
        let problems = (try? CIBDocument(root))?.verify() ?? []
        return problems.filter {
            $0.severity == .error ? $0.elementID != nil || $0.line > 0 : $0.isUnknownTagMember
        }.map(\.message)
    }
}
