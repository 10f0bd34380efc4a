internal import APIClient
internal import CorosyncConf
package import ToolSupport

/// Returns the CIB's XML from the source that `environment` selects: a shadow CIB, a file, or the node at
/// `LOCKSTEP_ROOT`.
///
/// - Throws: `.noInput` if the file cannot be read, `.disconnected` if the node does not respond, or
///   `.insufficientPrivileges` if ACLs deny access.
package func readClusterCIB(_ environment: [String: String]) throws(CommandFailure) -> [UInt8] {
    let directory = NodeDirectory(root: environment["LOCKSTEP_ROOT"])
    switch CIBSource(environment: { environment[$0] }) {
    case .cluster: break
    case .file(let path): return try readFile(path)
    case .shadow(let name):
        return try readFile(
            ShadowCIBStore(ShadowDirectory(system: directory.shadows) { environment[$0] }).file(of: name))
    }
    let client = NodeClient(socketPath: directory.socket, clientName: "lockstep")
    do { return try client.xml() } catch {
        throw CommandFailure(error.code == .forbidden ? .insufficientPrivileges : .disconnected, error.message)
    }
}
