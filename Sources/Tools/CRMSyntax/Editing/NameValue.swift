package import XMLTree

package struct NameValue: Sendable, Equatable {
    package var name: String
    package var value: String
    /// The ID of the nvpair element.
    package var id: String?
    /// The ID of the containing set, if needed.
    package var set: String?

    package init(name: String, value: String, id: String? = nil, set: String? = nil) {
        self.name = name
        self.value = value
        self.id = id
        self.set = set
    }
}

extension XMLElement {
    /// Returns the name/value pairs in all child sets named `setName`.
    package func values(in setName: String) -> [NameValue] {
        children(setName).flatMap { set in
            set.children("nvpair").map { NameValue(name: $0["name"] ?? "", value: $0["value"] ?? "", id: $0.id) }
        }
    }
}
