/// A command to supervise, with its settings.
package struct SupervisionRequest: Sendable, Equatable {
    package var command: [String]
    package var settings: SupervisionSettings
    /// The root directory of the node to report to, or `nil` for the system paths.
    package var root: String?

    package init(command: [String], settings: SupervisionSettings, root: String?) {
        (self.command, self.settings, self.root) = (command, settings, root)
    }
}
