internal import Basics
internal import ToolSupport

extension CompatibleTool {
    /// Returns the words with which Pacemaker's tool reports this kind of failure, or `nil` if it has no fixed ones.
    ///
    /// Scripts search for these words, so they are printed in addition to Lockstep's own explanation. For example, the
    /// agent VirtualDomain looks for "not connected".
    ///
    /// - Source: the tools of Pacemaker 2.1.5.
    func errorPhrase(for code: ExitCode) -> String? {
        switch (self, code) {
        case (.crmMon, .disconnected): "Connection to cluster failed: Connection refused"
        case (.crmNode, .disconnected), (.crmadmin, .disconnected):
            "Could not connect to controller: Connection refused"
        case (.attributeUpdater, .disconnected): "Could not connect to attrd: Connection refused"
        case (.stonithAdmin, .disconnected): "Could not connect to fencer: Transport endpoint is not connected"
        case (_, .disconnected): "Could not connect to the CIB: Transport endpoint is not connected"
        case (.cibadmin, .noSuchObject): "No such device or address"
        case (.cibadmin, .exists): "File exists"
        case (.cibadmin, .configuration): "Update does not conform to the configured schema"
        case (.cibadmin, .outdated): "Update was older than existing configuration"
        case (.cibadmin, .insufficientPrivileges), (.crmAttribute, .insufficientPrivileges): "Permission denied"
        case (.crmResource, .noSuchObject), (.crmResource, .notUnique), (.crmResource, .insufficientPrivileges),
            (.crmResource, .timeout):
            "Error performing operation: " + code.message
        default: nil
        }
    }
}
