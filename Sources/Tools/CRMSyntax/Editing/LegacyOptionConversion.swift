internal import CIB
internal import ToolSupport
package import XMLTree

extension ConfigurationDraft {
    /// Converts the legacy cluster options in `set`, and returns the updated set. Each legacy option is renamed, moved
    /// to the resource or operation defaults, or dropped, and the user is told which.
    ///
    /// Nothing is converted if the CIB uses a schema older than pacemaker-3.
    mutating func convertLegacyOptions(outOf set: XMLElement, _ index: inout ObjectIndex) throws(CommandFailure)
        -> XMLElement
    {
        if isLegacySchema(base.root) { return set }
        var present = set
        present.children = []
        for pair in set.children {
            var pair = pair
            let name = pair["name"] ?? ""
            switch pair.name == "nvpair" ? LegacyOptions.fate(of: name, value: pair["value"]) : nil {
            case nil: break
            case .renamed(let new):
                notes.append("the legacy option \(name) was renamed to \(new)")
                pair["name"] = new
            case .moved(let section, let new, let value):
                notes.append("the legacy option \(name) was converted to \(new) in \(section)")
                let moved = XMLElement("nvpair", ["name": new, "value": value ?? pair["value"]])
                if let section = CIBSection(rawValue: section) {
                    try mergeOptions(XMLElement("meta_attributes", children: [moved]), into: section, &index)
                }
                continue
            case .dropped(let reason):
                notes.append("the legacy option \(name) was dropped: \(reason)")
                continue
            }
            present.children.append(pair)
        }
        return present
    }
}

/// Returns whether the CIB uses a schema before pacemaker-3.
package func isLegacySchema(_ root: XMLElement) -> Bool {
    if case .version(let version) = DeclaredSchema(root) { return version < .oldestRead }
    return false
}
