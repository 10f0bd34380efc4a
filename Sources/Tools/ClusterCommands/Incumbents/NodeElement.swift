internal import XMLTree

/// A `node` element in the configuration.
struct NodeElement {
    var id: String
    var name: String
    private var element: XMLElement

    init(_ element: XMLElement) {
        self.element = element
        id = element.id ?? ""
        name = element["uname"] ?? ""
    }

    /// Returns the values in the node's `instance_attributes` or `utilization`.
    func values(in setName: String) -> [NameValue] { element.values(in: setName) }
}
