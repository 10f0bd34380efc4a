internal import ClusterClient
internal import ClusterConfiguration
package import CommandLineSupport
internal import ToolReports

/// The CIB's text from where `environment` says it is: a copy, a file, or the node at `LOCKSTEP_ROOT`.
///
/// - Throws: `.noInput` when the file cannot be read, `.disconnected` when no node answers, `.insufficientPrivileges` when
///   access rules do not permit it.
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
