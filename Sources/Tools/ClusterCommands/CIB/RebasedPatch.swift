package import CIB

extension CIBPatch {
    /// The patch restricted to the configuration section and without versions, so that it applies to any CIB with the
    /// same elements.
    package var configurationOnly: CIBPatch {
        var patch = self
        (patch.source, patch.target) = (nil, nil)
        patch.changes.removeAll { !Self.isAt($0.place, orBelow: "/cib/configuration") }
        return patch
    }

    /// Rebases this patch onto `other`, a patch made against the same CIB, by dropping the changes that `other` already
    /// makes.
    ///
    /// - Returns: The rebased patch, and the path of each element that the two patches change in different ways. The
    ///   rebased patch is unusable if there are any such conflicts.
    package func rebased(onto other: CIBPatch) -> (rest: CIBPatch, conflicts: [String]) {
        var rest = self
        var conflicts: [String] = []
        rest.changes = changes.compactMap { change in
            var change = change
            let place = change.place
            for present in other.changes {
                switch change.meeting(present) {
                case .nothing: break
                case .same: return nil
                case .conflict: if !conflicts.contains(place) { conflicts.append(place) }
                case .partly(let remaining): change = remaining
                }
            }
            return change
        }
        return (rest, conflicts)
    }

    fileprivate static func isAt(_ place: String, orBelow other: String) -> Bool {
        place == other || place.hasPrefix(other + "/")
    }
}

extension CIBPatch.Change {
    fileprivate enum ChangeOverlap {
        /// The two changes do not affect each other.
        case nothing
        /// The other patch makes exactly the same change.
        case same
        /// The other patch made part of this change; the associated value is the remainder.
        case partly(CIBPatch.Change)
        case conflict
    }

    /// The path of the element that is modified, created or deleted.
    fileprivate var place: String {
        switch self {
        case .create(let path, _, let element): path + element.patchStep
        case .comment(let path, _, _), .delete(let path, _), .move(let path, _), .modify(let path, _): path
        }
    }

    fileprivate func meeting(_ other: CIBPatch.Change) -> ChangeOverlap {
        switch (self, other) {
        case (.move(let path, _), .delete(let gone, _)):
            return CIBPatch.isAt(path, orBelow: gone) ? .same : .nothing
        // If both patches reorder elements, either order is acceptable.
        case (.move, _), (_, .move): return .nothing
        case (.create(_, _, let element), .create(_, _, let present)) where place == other.place:
            return element == present ? .same : .conflict
        case (.delete(let path, _), .delete(let gone, _)) where CIBPatch.isAt(path, orBelow: gone): return .same
        case (.delete(let path, _), _): return CIBPatch.isAt(other.place, orBelow: path) ? .conflict : .nothing
        case (_, .delete(let gone, _)): return CIBPatch.isAt(place, orBelow: gone) ? .conflict : .nothing
        case (.modify(let path, let attributes), .modify(let same, let present)) where path == same:
            let remaining = attributes.filter { !present.contains($0) }
            if remaining.isEmpty { return .same }
            if remaining.contains(where: { attribute in present.contains { $0.name == attribute.name } }) {
                return .conflict
            }
            return .partly(.modify(path: path, remaining))
        default: return .nothing
        }
    }
}
