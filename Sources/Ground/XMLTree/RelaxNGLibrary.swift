internal import Synchronization

/// A cache of schemas, each parsed on first use.
///
/// Parsing takes about a millisecond, which tools that never validate should not pay.
package final class RelaxNGLibrary<Key: Hashable & Sendable>: Sendable {
    private let schemas = Mutex<[Key: RelaxNGSchema]>([:])
    private let text: @Sendable (Key) -> String

    /// Creates an empty cache.
    ///
    /// - Parameter text: returns the schema for a key, in RELAX NG's XML syntax.
    package init(text: @escaping @Sendable (Key) -> String) { self.text = text }

    /// Returns the parsed schema for a key.
    ///
    /// - Throws: `XMLFailure` `.malformed` if its text is not a valid schema.
    package func schema(_ key: Key) throws(XMLFailure) -> RelaxNGSchema {
        let outcome = schemas.withLock { schemas -> Result<RelaxNGSchema, XMLFailure> in
            if let schema = schemas[key] { return .success(schema) }
            let parsed = Result { () throws(XMLFailure) in try RelaxNGSchema(parsing: text(key)) }
            if case .success(let schema) = parsed { schemas[key] = schema }
            return parsed
        }
        return try outcome.get()
    }
}
