internal import XMLTree

// The validator backtracks, so its work on an invalid rule grows steeply with the depth at which rules are nested. It gets them flat.
extension XMLElement {
    /// Whether a rule here or below has a rule within a rule in it.
    var hasDeepRules: Bool {
        if name == "rule", children.contains(where: { $0.name == "rule" && $0.child("rule") != nil }) { return true }
        return children.contains(where: \.hasDeepRules)
    }

    /// Moves every nested rule directly below its outermost rule, and leaves a reference in its place.
    ///
    /// The result means something else, but it is valid exactly if the original is: the grammar of a rule is the same at any depth.
    mutating func flattenRules() {
        var moved: [XMLElement] = []
        for index in children.indices {
            if name == "rule", children[index].name == "rule" {
                children[index].moveRules(to: &moved)
            } else {
                children[index].flattenRules()
            }
        }
        children += moved
    }

    private mutating func moveRules(to moved: inout [XMLElement]) {
        for index in children.indices where children[index].name == "rule" {
            var rule = children[index]
            children[index] = XMLElement("rule", ["id-ref": "moved"])
            rule.moveRules(to: &moved)
            moved.append(rule)
        }
    }
}
