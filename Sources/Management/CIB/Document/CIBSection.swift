/// A section of the CIB. The raw value is its element name.
///
/// - Source: cibadmin(8), `--scope`.
package enum CIBSection: String, Sendable, Equatable, CaseIterable {
    case configuration
    case clusterOptions = "crm_config"
    case nodes
    case resources
    case constraints
    case fencingTopology = "fencing-topology"
    case accessRules = "acls"
    case tags
    case alerts
    case resourceDefaults = "rsc_defaults"
    case operationDefaults = "op_defaults"
    case status

    /// Whether the section is `configuration` or is inside it.
    package var isConfiguration: Bool { self != .status }

    /// The element names from the root's child down to the section.
    package var path: [String] {
        switch self {
        case .configuration, .status: [rawValue]
        case .clusterOptions, .nodes, .resources, .constraints, .fencingTopology, .accessRules, .tags, .alerts,
            .resourceDefaults, .operationDefaults:
            [CIBSection.configuration.rawValue, rawValue]
        }
    }
}
