/// A version of the CIB schema, as named in `validate-with`.
///
/// - Source: Pacemaker Explained, "Configuration Versions"; Pacemaker's `xml/` directory.
package struct SchemaVersion: Hashable, Sendable, Comparable, CustomStringConvertible {
    package let major: Int
    package let minor: Int

    package init(_ major: Int, _ minor: Int) {
        self.major = major
        self.minor = minor
    }

    package static func < (left: SchemaVersion, right: SchemaVersion) -> Bool {
        (left.major, left.minor) < (right.major, right.minor)
    }

    /// All known versions, oldest first.
    package static let all: [SchemaVersion] =
        [0, 2, 3].map { SchemaVersion(1, $0) } + (0...10).map { SchemaVersion(2, $0) }
        + (0...10).map { SchemaVersion(3, $0) } + [SchemaVersion(4, 0)]

    package static let newest = SchemaVersion(4, 0)

    /// The oldest version that the scheduler reads without an upgrade.
    package static let oldestRead = SchemaVersion(3, 0)

    /// The value of `validate-with`.
    package var name: String { "pacemaker-\(major).\(minor)" }
    package var description: String { name }

    /// Looks up a version by name, ignoring case. Returns `nil` for unknown names, including those older than 1.0.
    package init?(named name: String) {
        let name = name.lowercased()
        guard let version = Self.all.first(where: { $0.name == name }) else { return nil }
        self = version
    }

    /// The `validate-with` values of draft and pre-1.0 schemas, which do not identify a definite syntax. A CIB with one
    /// of these is read as the oldest version for which it is valid.
    package static let ambiguousSchemaNames: Set<String> = [
        "pacemaker-0.6", "transitional-0.6", "pacemaker-0.7", "pacemaker-1.1", "pacemaker-next",
    ]

    /// The value of `validate-with` that turns validation off.
    package static let unchecked = "none"
}
