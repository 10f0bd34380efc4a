/// A command to be supervised.
package struct SupervisionRequest: Sendable, Equatable {
    package var command: [String]
    package var settings: SupervisionSettings
    /// The directory of the node whose daemon is told, `nil` for the system's places.
    package var root: String?

    package init(command: [String], settings: SupervisionSettings, root: String?) {
        (self.command, self.settings, self.root) = (command, settings, root)
    }
}
