import CIB
import XMLTree

/// Finds the parts of the configuration that have no effect, so that each is logged once for as long as it is present.
struct ConfigurationWarnings: Sendable {
    private var said: Set<String> = []
    /// The warnings for each section of the CIB, cached until the section changes.
    private var parts: [(part: XMLElement, remarks: [String])] = []

    /// Returns the warnings for this CIB that were not already found in the previous one.
    mutating func news(in root: XMLElement) -> [String] {
        var bare = root
        bare.children = []
        let known = parts
        parts = ([bare] + (root.child("configuration")?.children ?? [])).map { part in
            known.first { $0.part == part } ?? (part, CIBProblem.withoutEffect(in: part).map(\.message))
        }
        let found = parts.flatMap(\.remarks)
        let before = said
        said = Set(found)
        return found.filter { !before.contains($0) }
    }
}
