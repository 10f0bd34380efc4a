internal import CRMSyntax
internal import ToolSupport

/// Consecutive statements of a batch. They share one index and edit one draft in place, so that a script takes time in
/// proportion to its length.
struct PendingAdditions {
    private let start: ConfigurationDraft
    private var statements: [ConfigurationStatement] = []
    private var draft: ConfigurationDraft
    private var index: ObjectIndex

    init(to draft: ConfigurationDraft) {
        start = draft
        self.draft = draft
        index = ObjectIndex(draft)
    }

    /// Adds a statement. One that fails changes nothing.
    mutating func add(_ statement: ConfigurationStatement) throws(CommandFailure) {
        do { try draft.add(statement, .refuse, using: &index) } catch {
            // It may have moved some members already. Keeping a copy for each statement would cost more than this.
            let earlier = statements
            self = PendingAdditions(to: start)
            for statement in earlier { try add(statement) }
            throw error
        }
        statements.append(statement)
    }

    /// The draft with all statements, or `nil` if there are none.
    var result: ConfigurationDraft? {
        guard !statements.isEmpty else { return nil }
        var result = draft
        result.closeGaps()
        return result
    }
}
