internal import CIB
internal import XMLTree

/// A statement loaded from a file, with its line number.
package struct LoadedStatement {
    package var line: Int
    package var statement: ConfigurationStatement

    package init(line: Int, statement: ConfigurationStatement) {
        self.line = line
        self.statement = statement
    }

    /// The resources that must be added first: the members of a group or clone, or the resource of an operation.
    private var needs: [String] {
        if case .operation(let resource) = statement.kind { return [resource] }
        return statement.members + statement.embeddedResources
    }

    /// Sorts statements so that each resource is defined before it is used, and otherwise keeps the file order.
    ///
    /// Constraints come last. Otherwise, adding a group would redirect the constraints on its members to the group.
    package static func inOrder(_ statements: [LoadedStatement]) -> [LoadedStatement] {
        var missing = Set(statements.compactMap(\.definedID))
        let constraints = statements.filter { $0.statement.kind == .object(.constraints) }
        var waiting = statements.filter { $0.statement.kind != .object(.constraints) }
        var result: [LoadedStatement] = []
        // A clone can contain a group of primitives. What is left after that fails when it is added, with a specific error.
        for _ in 0..<3 {
            var postponed: [LoadedStatement] = []
            for statement in waiting {
                if statement.needs.contains(where: { missing.contains($0) && $0 != statement.definedID }) {
                    postponed.append(statement)
                } else {
                    result.append(statement)
                    if let id = statement.definedID { missing.remove(id) }
                }
            }
            waiting = postponed
        }
        return result + waiting + constraints
    }

    private var definedID: String? {
        if case .object(.resources) = statement.kind { return statement.element.id }
        return nil
    }
}
