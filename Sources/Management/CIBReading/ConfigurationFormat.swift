package import Basics
package import XMLTree

/// The version of the values that Lockstep adds to Pacemaker's CIB, such as the meta-attributes of an application.
///
/// This release never states it, so that a CIB stays the same for Pacemaker and for the previous release.
///
/// - Source: docs/reference/stored-formats.md.
package enum ConfigurationFormat {
    /// The cluster option with which a later release states its version.
    package static let option = "lockstep-format"

    /// Throws if a `configuration` element is that of a later release.
    package static func requireReadable(_ configuration: XMLElement, of subject: String) throws(NewerFormat) {
        for set in configuration.child("crm_config")?.children ?? [] {
            for pair in set.children where pair["name"] == option {
                try StoredFormat.configuration.requireReadable(pair["value"], of: subject)
            }
        }
    }
}
