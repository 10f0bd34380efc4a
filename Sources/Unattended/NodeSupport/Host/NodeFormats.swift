internal import Basics
package import CorosyncConf
internal import Linux

extension NodeDirectory {
    /// Throws if a later release has used this node's directories. Call it before reading or changing Lockstep's own
    /// files in them.
    package func requireReadableState() throws(CommandFailure) {
        do {
            try FormatFile(.stateDirectory, in: state).requireReadable()
            try FormatFile(.runDirectory, in: run).requireReadable()
        } catch { throw CommandFailure(error) }
    }
}
