import CIB
import XMLTree

/// Finds settings in the CIB that have no effect, and produces a warning for each. A warning is not repeated while the
/// setting stays in the CIB.
struct ConfigurationWarnings: Sendable {
    private var logged: Set<String> = []
    /// The warnings for each section of the CIB, cached until the section changes.
    private var parts: [(part: XMLElement, remarks: [String])] = []

    /// Returns the warnings about ineffective settings in the CIB `root`, leaving out those that the previous call also
    /// found.
    mutating func newWarnings(in root: XMLElement) -> [String] {
        var bare = root
        bare.children = []
        let known = parts
        parts = ([bare] + (root.child("configuration")?.children ?? [])).map { part in
            known.first { $0.part == part } ?? (part, CIBProblem.ineffectiveSettings(in: part).map(\.message))
        }
        let found = parts.flatMap(\.remarks)
        let before = logged
        logged = Set(found)
        return found.filter { !before.contains($0) }
    }
}
