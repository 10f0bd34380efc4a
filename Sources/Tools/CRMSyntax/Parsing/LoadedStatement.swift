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
        return statement.members
    }

    /// Sorts statements so that each resource is defined before it is used, and otherwise keeps the file order.
    ///
    /// Constraints come last. Otherwise, adding a group would redirect the constraints on its members to the group.
    package static func inOrder(_ statements: [LoadedStatement]) -> [LoadedStatement] {
        var missing = Set(statements.compactMap(\.definedID))
        let constraints = statements.filter { $0.statement.kind == .object(.constraints) }
        var waiting = statements.filter { $0.statement.kind != .object(.constraints) }
        var result: [LoadedStatement] = []
        while !waiting.isEmpty {
            var postponed: [LoadedStatement] = []
            for statement in waiting {
                if statement.needs.contains(where: { missing.contains($0) && $0 != statement.definedID }) {
                    postponed.append(statement)
                } else {
                    result.append(statement)
                    if let id = statement.definedID { missing.remove(id) }
                }
            }
            // Statements in a dependency cycle fail later, when they are added, with a specific error.
            if postponed.count == waiting.count { return result + postponed + constraints }
            waiting = postponed
        }
        return result + constraints
    }

    private var definedID: String? {
        if case .object(.resources) = statement.kind { return statement.element.id }
        return nil
    }
}
