internal import XMLTree

// The validator backtracks, so an invalid rule takes far longer the more deeply it is nested. Rules are therefore
// flattened first.
extension XMLElement {
    /// Whether this element or a descendant has rules nested three or more levels deep.
    var hasDeepRules: Bool {
        if name == "rule", children.contains(where: { $0.name == "rule" && $0.child("rule") != nil }) { return true }
        return children.contains(where: \.hasDeepRules)
    }

    /// Moves every nested rule directly below its outermost rule, and leaves a reference in its place.
    ///
    /// This changes the meaning but not the validity, because the grammar of a rule is the same at any depth.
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
