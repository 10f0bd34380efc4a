package import Agents
internal import Glibc
internal import Linux
internal import Synchronization

/// The drop-in file with which the cluster takes control of a unit. It is in memory, so using it does not block.
///
/// At host shutdown, systemd would stop the unit at the same time as the daemon, and the cluster would treat that as a
/// failure. The drop-in therefore orders the unit before `handoverUnit`, so that systemd does not stop it until the
/// daemon has exited. It must be removed when the cluster stops the unit, or systemd and the daemon would wait for each other.
///
/// - Source: systemd.unit(5), "Before=": units are stopped in reverse order.
package struct DropIn {
    /// It sorts after the `override.conf` of `systemctl edit`, which may set `Restart=`.
    static let fileName = "zz-lockstep-runs-this.conf"
    package static let daemonUnit = "lockstepd.service"
    /// Its stop lasts until the daemon has exited. Only at a shutdown does it have a job.
    package static let handoverUnit = "lockstep-handover.service"
    /// The threads that run operations and that watch units both write these files.
    private static let lock = Mutex(())

    private let unit: String
    private var directory: String { "/run/systemd/system/\(unit).d" }
    private var path: String { directory + "/" + Self.fileName }

    package init(of unit: String) { self.unit = unit }

    package var exists: Bool { File.isRegular(path) }

    /// Writes or removes the file, and returns whether an existing one has got other content. A failure is ignored,
    /// because the resource can run without the file.
    @discardableResult package func set(_ control: UnitControl) -> Bool {
        Self.lock.withLock { _ in
            // A unit that has been running since 1.1.0 has the file under this name.
            let wasRenamed = unlink(directory + "/50-lockstep.conf") == 0
            guard control != .released else {
                unlink(path)
                rmdir(directory)
                return wasRenamed
            }
            var text = "# Present while the cluster manages this unit.\n[Unit]\nBefore=\(Self.handoverUnit)\n"
            if control == .managed, unit.hasSuffix(".service") { text += "[Service]\nRestart=no\n" }
            let previous = try? File.readText(path, limit: 4096)
            guard previous != text, mkdir(directory, 0o755) == 0 || errno == EEXIST else { return false }
            // systemd warns about a drop-in that other users cannot read, whatever the umask.
            chmod(directory, 0o755)
            try? File.replace(path, with: Array(text.utf8), permissions: .exactly(0o644), isDurable: false)
            // With a constant time, writing the file again after a stop does not make systemd ask for a reload.
            utime(path, [utimbuf(actime: 1, modtime: 1)])
            return previous != nil || wasRenamed
        }
    }
}
