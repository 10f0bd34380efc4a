package import XMLTree

package struct NameValue: Sendable, Equatable {
    package var name: String
    package var value: String
    /// Of the element that says so.
    package var id: String?
    /// The id of the set that it is in, where that matters.
    package var set: String?

    package init(name: String, value: String, id: String? = nil, set: String? = nil) {
        self.name = name
        self.value = value
        self.id = id
        self.set = set
    }
}

extension XMLElement {
    /// Names and values in the sets of one kind, those without rules.
    package func values(in setName: String) -> [NameValue] {
        children(setName).flatMap { set in
            set.children("nvpair").map { NameValue(name: $0["name"] ?? "", value: $0["value"] ?? "", id: $0.id) }
        }
    }
}
