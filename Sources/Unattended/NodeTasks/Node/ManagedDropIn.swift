internal import Basics
internal import Glibc
internal import Linux

/// A drop-in file that Lockstep keeps in /etc, because it must hold at boot and while the daemon is down.
/// `packaging/remove-gates` deletes all of them when Lockstep leaves the host.
struct ManagedDropIn: Hashable {
    private static let directory = "/etc/systemd/system"

    let unit: String
    let fileName: String

    var path: String { "\(Self.directory)/\(unit).d/\(fileName)" }

    /// Its content, or `nil` if it does not exist.
    var text: String? { try? File.readText(path, limit: 1 << 20) }

    /// Returns the drop-ins on this node that have a name.
    static func installed(named fileName: String) -> [ManagedDropIn] {
        Directory.names(in: directory).filter { $0.hasSuffix(".d") }
            .map { ManagedDropIn(unit: String($0.dropLast(2)), fileName: fileName) }.filter { File.isRegular($0.path) }
    }

    /// Writes the file, or deletes it if `text` is `nil`.
    func replace(with text: String?) throws(SystemCallFailure) {
        let parent = parentDirectory(of: path)
        guard let text else {
            guard unlink(path) == 0 else { throw .latest("cannot delete \(path)") }
            rmdir(parent)
            return
        }
        if mkdir(parent, 0o755) == 0 {
            // systemd warns about a drop-in that other users cannot read, whatever the umask.
            chmod(parent, 0o755)
            try Directory.sync(containing: parent)
        }
        try File.replace(path, with: Array(text.utf8), permissions: .exactly(0o644))
    }
}
