internal import CIBReading
internal import XMLTree

/// A meta-attribute that makes root run a command or read a file, together with the element that it applies to.
///
/// A user who is restricted by ACLs may not add one, because the right to change meta-attributes is commonly granted
/// only so that operators can start and stop resources.
struct PrivilegedSetting: Hashable {
    private static let names = ["health-check", "required-files"]

    private let owner: String
    private let name: String
    private let value: String?

    /// Checks a restricted user's change of the `configuration` element.
    ///
    /// - Throws: `.forbidden` if anything has gained such a setting, directly or through a reference or a template.
    static func refuseAdditions(from old: XMLElement, to new: XMLElement, by user: String) throws(CIBFailure) {
        let wanted = all(in: new)
        if wanted.isEmpty || wanted.isSubset(of: all(in: old)) { return }
        throw CIBFailure(
            .forbidden,
            "only root and hacluster may set \(names.joined(separator: " or ")) while ACLs are enabled, "
                + "not user \"\(user)\"")
    }

    /// Rules and scores are not evaluated, because a value that does not apply now may apply later.
    private static func all(in configuration: XMLElement) -> Set<PrivilegedSetting> {
        let references = References(configuration)
        var found: Set<PrivilegedSetting> = []
        func collect(from owner: XMLElement) {
            for set in owner.children where set.name == "meta_attributes" {
                references.resolve(set).forEachDescendant { child in
                    let pair = references.resolve(child)
                    guard let name = pair["name"], names.contains(name) else { return }
                    found.insert(Self(owner: "\(owner.name) \(owner.id ?? "")", name: name, value: pair["value"]))
                }
            }
        }
        configuration.forEachDescendant(collect)
        guard !found.isEmpty else { return [] }
        for primitive in ConfigurationReader(configuration).primitives() { collect(from: primitive.element) }
        return found
    }
}
