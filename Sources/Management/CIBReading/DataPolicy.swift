/// The administrator's decision about the data that an application keeps on its node. It is the value of the
/// meta-attribute `data-policy`, which also marks a primitive as an application.
///
/// - Source: docs/how-to/applications.md, "Decide what happens to the data".
package enum DataPolicy: String, Sendable {
    /// No such data was found, so nothing was decided.
    case undecided = "none"
    /// It is on storage that every node has.
    case shared
    /// It may be left behind.
    case disposable
    /// The application stays with it.
    case local

    package static let attribute = "data-policy"
}

/// The permanent node attribute that names the applications that last ran on a node. The DC writes it, because the
/// operation history survives neither a cleanup nor a cold start.
package enum LastRan {
    package static let attribute = "lockstep-last-ran"

    /// Returns the IDs of the primitives in the attribute's value.
    package static func applications(in value: String?) -> [String] {
        value?.split(separator: " ").map(String.init) ?? []
    }
}
