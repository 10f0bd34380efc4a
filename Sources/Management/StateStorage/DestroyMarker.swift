internal import Glibc
package import Linux

/// Detects that `pcs cluster destroy` has run on this host, and then sets the old cluster's state aside.
///
/// pcs deletes files below /var/lib/pacemaker by name, and does not know Lockstep's directory. The marker is a directory
/// there with two files, of which pcs deletes only one. If both are gone, Pacemaker's directory has been removed,
/// which says nothing about the cluster.
///
/// - Source: behavior of pcs 0.11.5.
package struct DestroyMarker: Sendable {
    /// What belongs to the host, and not to its cluster. Fencing tokens must keep rising for the storage that saw them.
    private static let keptState: Set = ["fencing-token", "replaced-files", "web"]
    private static let backupPrefix = "destroyed-"
    private static let (deletedByPCS, leftByPCS) = ("cib.marker", "README")
    private static let explanation = """
        "pcs cluster destroy" deletes \(deletedByPCS). If that file is missing and this one is not, lockstepd discards
        the cluster's configuration and state at its next start. It is safe to delete the whole directory.

        """

    private let path: String

    /// - Parameter parent: Pacemaker's state directory.
    init(in parent: String) { path = parent + "/lockstep" }

    private var isIntact: Bool { File.isRegular("\(path)/\(Self.deletedByPCS)") }

    /// When pcs deleted its file, in seconds since 1970, or `nil` if it has not.
    private var timeOfDestruction: Double? {
        // Any other error, such as that of a failing disk, proves nothing.
        let isDeleted = access("\(path)/\(Self.deletedByPCS)", F_OK) != 0 && errno == ENOENT
        return isDeleted && File.isRegular("\(path)/\(Self.leftByPCS)") ? File.modificationTime(of: path) : nil
    }

    /// Creates the marker unless it is intact. A power failure never leaves only the file that pcs would leave.
    func create() throws(SystemCallFailure) {
        if isIntact { return }
        try Directory.create(path, mode: 0o755)
        for name in [Self.deletedByPCS, Self.leftByPCS] {
            try File.replace("\(path)/\(name)", with: Array(Self.explanation.utf8), permissions: .exactly(0o644))
        }
    }

    func remove() {
        unlink("\(path)/\(Self.leftByPCS)")
        Directory.removeTree(path)
    }

    /// If the cluster was destroyed, moves its state into a subdirectory of `state`, which replaces any earlier one.
    /// The daemon must not be using the files. After an interruption, the next call continues.
    ///
    /// - Parameters:
    ///   - cibFile: The stored CIB. If it is newer than the destruction, it belongs to a new cluster, which a migration
    ///     or an older release has put there, and nothing is moved.
    ///   - unfinished: Paths to delete as well.
    /// - Returns: A message for the administrator, or `nil` if the cluster was not destroyed.
    /// - Throws: If a file cannot be moved. The daemon must not start then.
    package func discardDestroyedCluster(in state: String, cibFile: String, unfinished: [String])
        throws(SystemCallFailure) -> String?
    {
        guard let time = timeOfDestruction else { return nil }
        let event = "\"pcs cluster destroy\" has run on this host"
        var message = "\(event), but \(cibFile) was written later, so it is kept"
        if File.modificationTime(of: cibFile) ?? 0 <= time {
            unfinished.forEach(Directory.removeTree)
            let backup = Self.backupPrefix + String(Int(time))
            try Directory.create("\(state)/\(backup)", mode: 0o700)
            for name in Directory.names(in: state) where name != backup && !Self.keptState.contains(name) {
                if name.hasPrefix(Self.backupPrefix) {
                    Directory.removeTree("\(state)/\(name)")
                } else {
                    try Self.move("\(state)/\(name)", to: "\(state)/\(backup)/\(name)")
                }
            }
            try Directory.sync(containing: "\(state)/\(backup)")
            message = "\(event), so the old cluster's configuration and state were moved to \(state)/\(backup)"
        }
        remove()
        try Directory.sync(containing: path)
        return message
    }

    private static func move(_ old: String, to new: String) throws(SystemCallFailure) {
        do { try File.rename(old, to: new) } catch {
            // A directory in a container image layer cannot be renamed, but its files can.
            guard [EXDEV, ENOTEMPTY].contains(error.code), Directory.exists(old) else { throw error }
            try Directory.create(new, mode: 0o700)
            for name in Directory.names(in: old) { try move("\(old)/\(name)", to: "\(new)/\(name)") }
            rmdir(old)
        }
    }
}
