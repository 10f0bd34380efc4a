internal import AISServices
internal import Linux
internal import LocalIPC

/// Decides which AMF requests a client may send. The resource agents run as root, and trust what the service tells them.
enum ComponentAccess {
    static func permits(_ frame: ClientFrame, from process: UInt32, at place: ConnectionQuota.Place) -> Bool {
        guard frame.service == .components, place.rank != .administrator,
            let operation = ComponentOperation(rawValue: frame.operation)
        else { return true }
        guard operation == .register else { return !operation.isForAgents }
        // The agent later kills the process that has registered. A connection can outlive the process that opened it, so
        // that process's ID may belong to another user by now.
        return isOwned(process, by: place.user)
    }

    /// - Source: proc(5), /proc/PID/status. The line lists the real, effective, saved and file system user IDs.
    private static func isOwned(_ process: UInt32, by user: UInt32) -> Bool {
        guard let status = try? File.readText("/proc/\(process)/status") else { return false }
        let line = status.split(separator: "\n").first { $0.hasPrefix("Uid:") }
        return line?.split(separator: "\t").contains { UInt32($0) == user } ?? false
    }
}
