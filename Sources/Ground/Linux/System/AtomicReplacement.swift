internal import Glibc

extension File {
    /// The owner and mode that a replaced file gets. The umask does not apply.
    package enum Permissions: Sendable {
        /// The file gets this mode and is owned by the current user, regardless of the old file.
        case exactly(UInt32)
        /// The file has this owner and mode before it gets its name.
        case owned(user: UInt32, group: UInt32, mode: UInt32)
        /// The new file gets the owner and mode of the file that it replaces. If there is no such file, it gets the
        /// mode `orNew`. With `isSecret`, the permission bits for "others" are cleared.
        case preserved(orNew: UInt32, isSecret: Bool = false)
    }

    /// The temporary file that holds the new content until it is renamed.
    package enum Temporary: Sendable {
        /// The temporary file is `PATH.new`; use this if only one process writes the file. An existing `PATH.new` is
        /// removed first, because another process may have it open.
        case recreated
        /// The temporary file is `PATH.new`; use this in directories that only the daemon can access. An existing
        /// `PATH.new` is truncated and reused.
        case reused
        /// The temporary file is `PATH.new.PID`; use this in command-line tools, which may run concurrently and in any
        /// directory.
        case perProcess
    }

    /// Replaces a file atomically: after a crash it has either the old or the new content.
    ///
    /// - Parameter isDurable: whether to sync the file and its directory, so that the new content survives a power failure.
    ///   Otherwise the file may be empty after one.
    /// - Throws: if any step fails. The old file is then unchanged, unless only the directory could not be synced.
    package static func replace(
        _ path: String, with content: [UInt8], permissions: Permissions = .preserved(orNew: 0o600),
        via temporary: Temporary = .recreated, isDurable: Bool = true
    ) throws(SystemCallFailure) {
        let name = temporary == .perProcess ? "\(path).new.\(getpid())" : "\(path).new"
        if temporary == .recreated { unlink(name) }
        let file = try File(name, flags: O_WRONLY | O_CREAT | (temporary == .reused ? O_TRUNC : O_EXCL))
        do throws(SystemCallFailure) {
            try file.write(content)
            try file.apply(permissions, replacing: path)
            if isDurable { try file.sync() }
            try rename(name, to: path)
        } catch {
            unlink(name)
            throw error
        }
        guard isDurable else { return }
        do throws(SystemCallFailure) { try Directory.sync(containing: path) } catch {
            // A user may name a directory that is not readable, or a file system that cannot sync directories.
            guard temporary == .perProcess, [EACCES, EINVAL].contains(error.code) else { throw error }
        }
    }

    private func apply(_ permissions: Permissions, replacing original: String) throws(SystemCallFailure) {
        switch permissions {
        case .exactly(let mode): try setMode(mode)
        case .owned(let user, let group, let mode):
            guard fchown(descriptor, user, group) == 0 else { throw .latest("cannot change the owner of \(path)") }
            try setMode(mode)
        case .preserved(var mode, let isSecret):
            if let old = Self.status(of: original) {
                // Only root can change the owner, but other users can keep a group that they belong to.
                let keepsGroup =
                    fchown(descriptor, old.st_uid, old.st_gid) == 0 || fchown(descriptor, geteuid(), old.st_gid) == 0
                // The old group's access must not pass to a different group.
                mode = old.st_mode & (keepsGroup ? 0o7777 : 0o707)
            }
            try setMode(isSecret ? mode & 0o770 : mode)
        }
    }
}
