internal import Glibc
internal import XMLTree

/// A version of the schema for the XML output of Pacemaker's tools.
///
/// pcs validates this output against the installed schema. No single form satisfies all versions, because newer schemas
/// require attributes that older ones forbid. Reports therefore contain all attributes, and `ToolOutput` removes those
/// that its version does not have.
///
/// - Source: the API schemas of Pacemaker 2.1.5 (2.25), 3.0.0 (2.38) and 3.0.3 (2.42).
package struct APIVersion: Sendable, Equatable, CustomStringConvertible {
    private let minor: Int

    package static let oldest = APIVersion(minor: 25)
    package static let newest = APIVersion(minor: 42)

    /// The version of this host's schema. Without a schema, it is the newest, which has every attribute.
    package static var installed: APIVersion {
        let directory = getenv("PCMK_schema_directory").map { String(cString: $0) } ?? "/usr/share/pacemaker"
        let minor = (0...newest.minor).last { access("\(directory)/api/api-result-2.\($0).rng", F_OK) == 0 }
        return minor.map { APIVersion(minor: max($0, oldest.minor)) } ?? newest
    }

    package var description: String { "2.\(minor)" }

    /// Whether `crm_resource --set-parameter` reports what it has set.
    package var hasResourceSettings: Bool { minor >= 37 }

    /// Whether options such as `stonith-enabled` are deprecated in favor of new names, as since Pacemaker 3.0.2.
    package var deprecatesLegacyOptions: Bool { minor >= 42 }

    /// Removes the attributes that later versions added, from an element and its descendants.
    func removeNewerAttributes(from element: inout XMLElement) {
        for (name, version) in Self.additions(to: element.name) where version > minor { element[name] = nil }
        for index in element.children.indices { removeNewerAttributes(from: &element.children[index]) }
    }

    /// Returns the attributes that were added to an element, each with the minor version that added it.
    private static func additions(to element: String) -> KeyValuePairs<String, Int> {
        switch element {
        case "resource": ["maintenance": 28, "description": 29, "removed": 41]
        case "group", "clone", "bundle": ["maintenance": 28, "description": 29]
        case "resource_history": ["removed": 41]
        case "cluster_options": ["fencing-enabled": 42, "fencing-timeout-ms": 42]
        default: [:]
        }
    }
}
