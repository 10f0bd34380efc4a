internal import CIB
internal import XMLTree

/// A statement of a file, with its line.
package struct LoadedStatement {
    package var line: Int
    package var statement: ConfigurationStatement

    package init(line: Int, statement: ConfigurationStatement) {
        self.line = line
        self.statement = statement
    }

    /// What the file must have added before: the members of a group or clone, the resource of an operation.
    private var needs: [String] {
        if case .operation(let resource) = statement.kind { return [resource] }
        return statement.members
    }

    /// The statements in the order of the file, but each behind those that define what it needs: a file may name resources before it
    /// defines them. Constraints come last: a new group takes over those that are on its members, and the file says where its own belong.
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
            // Those that need each other fail where they are added, which says why.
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
