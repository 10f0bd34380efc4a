internal import Glibc
internal import Linux
internal import ToolSupport

/// All I/O of a tool that needs no session: its console, files, the CIB and the clock.
package struct ToolHost {
    /// The name that the program was invoked with.
    package var program = ""
    var console: Console
    /// Writes a whole file and returns whether that succeeded.
    package var save: (_ text: String, _ path: String) -> Bool
    /// Reads a whole file, or standard input for `-`, and decompresses it if necessary.
    var read: (_ path: String) throws(CommandFailure) -> [UInt8]
    /// Fetches the cluster's CIB, or the file that replaces it.
    package var clusterCIB: () -> Result<[UInt8], ToolCIBFailure>
    /// Returns the seconds since the epoch, and the local UTC offset in seconds.
    package var clock: () -> (seconds: Int64, offset: Int64)
    /// Returns the schema version for XML output.
    var apiVersion: () -> APIVersion = { .oldest }
}

/// The reason why the cluster's CIB is unavailable.
package enum ToolCIBFailure: Error, Sendable, Equatable {
    /// The cluster is not running on this node.
    case notConnected
    /// The file that replaces the live CIB does not exist.
    case noInput
    /// ACLs do not permit the user to read the CIB.
    case forbidden
}

extension ToolCIBFailure {
    var exit: ExitCode {
        switch self {
        case .notConnected: .disconnected
        case .noInput: .noInput
        case .forbidden: .insufficientPrivileges
        }
    }
}

extension ToolHost {
    /// Returns this host's terminal, files and clock.
    ///
    /// - Parameter clusterCIB: fetches the cluster's CIB.
    package static func local(
        clusterCIB: @escaping () -> Result<[UInt8], ToolCIBFailure>
    ) -> ToolHost {
        ToolHost(
            program: processArguments().first ?? "", console: .plain(),
            save: { text, path in (try? createPrivateFile(path).write(Array(text.utf8))) != nil },
            read: readDecompressedFile, clusterCIB: clusterCIB,
            clock: {
                var now = time(nil)
                var local = tm()
                localtime_r(&now, &local)
                // Round to whole minutes, as UTC offsets are written.
                return (Int64(now), Int64(local.tm_gmtoff) / 60 * 60)
            }, apiVersion: { .installed })
    }
}
