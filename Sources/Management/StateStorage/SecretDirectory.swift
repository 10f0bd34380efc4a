package import Agents
internal import Basics
internal import Glibc
package import Linux
internal import XMLTree

/// A node's secrets on disk: one directory per resource, with one file per parameter and its MD5 digest in
/// `PARAMETER.sign`.
///
/// The location and format are those of Pacemaker's cibsecret(8), so existing secrets keep working. A file's
/// modification time records when the secret changed. A deleted secret leaves a `.sign` file that contains `deleted`,
/// so that no other node restores it.
package struct SecretDirectory: Sendable {
    private static let deleted = "deleted"

    private let path: String

    package init(path: String) { self.path = path }

    /// Returns a secret's value, or `nil` if there is none or it does not match its digest.
    package func value(of parameter: String, ofResource resource: String) -> String? {
        let secret = Secret(resource: resource, parameter: parameter, value: nil, changed: WallTime(seconds: 0))
        guard secret.isWellFormed, let value = text(file(secret)) else { return nil }
        return md5Digest(of: Array(value.utf8)) == text(file(secret) + ".sign") ? value : nil
    }

    /// Returns all secrets on disk. Deleted secrets are included, with a `nil` value.
    package func all() -> [Secret] {
        Directory.names(in: path).flatMap { resource in
            // Ignore temporary files left by a crash.
            Directory.names(in: "\(path)/\(resource)").filter { !$0.hasSuffix(".new") }.compactMap { name in
                let isDigest = name.hasSuffix(".sign")
                let parameter = isDigest ? String(name.dropLast(5)) : name
                let file = "\(path)/\(resource)/\(name)"
                guard let time = changeTime(file), let text = text(file), !isDigest || text == Self.deleted else {
                    return nil
                }
                let secret = Secret(
                    resource: resource, parameter: parameter, value: isDigest ? nil : text, changed: time)
                return secret.isWellFormed ? secret : nil
            }
        }
    }

    /// Returns whether the secret on disk was changed or deleted at the same time as `secret`, or later.
    package func supersedes(_ secret: Secret) -> Bool { changeTime(of: secret).map { $0 >= secret.changed } ?? false }

    private func changeTime(of secret: Secret) -> WallTime? {
        changeTime(file(secret)) ?? changeTime(file(secret) + ".sign")
    }

    /// Writes a secret to disk.
    ///
    /// - Parameter isCopy: Whether the secret was copied from another node. See `Secret.replacing`.
    package func store(_ secret: Secret, isCopy: Bool) throws(SystemCallFailure) {
        let file = file(secret)
        guard secret.isWellFormed else { throw SystemCallFailure("cannot create \(file)", code: EINVAL) }
        guard let changed = secret.replacing(oneChangedAt: changeTime(of: secret), isCopy: isCopy)?.changed else {
            return
        }
        for directory in [path, "\(path)/\(secret.resource)"] {
            try Directory.create(directory, mode: 0o700, parentMode: 0o750)
        }
        if let value = secret.value {
            try replaceStoredFile(file, with: "\(value)\n")
            try replaceStoredFile(file + ".sign", with: "\(md5Digest(of: Array(value.utf8)))\n")
        } else {
            try replaceStoredFile(file + ".sign", with: "\(Self.deleted)\n")
            unlink(file)
        }
        let time = timespec(tv_sec: Int(changed.seconds), tv_nsec: Int(changed.nanoseconds))
        for name in [file, file + ".sign"] { utimensat(AT_FDCWD, name, [time, time], 0) }
        for old in secret.value == nil ? Secret.obsoleteDeletions(among: all()) : [] {
            unlink(self.file(old) + ".sign")
            rmdir("\(path)/\(old.resource)")
        }
    }

    private func file(_ secret: Secret) -> String { "\(path)/\(secret.resource)/\(secret.parameter)" }

    /// Returns a file's content without trailing whitespace, as Pacemaker reads it.
    private func text(_ file: String) -> String? {
        guard let bytes = (try? readStoredFile(file)) ?? nil else { return nil }
        let end = bytes.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? 0
        return String(validating: bytes[..<end], as: UTF8.self)
    }

    private func changeTime(_ file: String) -> WallTime? {
        var entry = stat()
        guard stat(file, &entry) == 0, entry.st_mode & S_IFMT == S_IFREG else { return nil }
        return WallTime(seconds: Int64(entry.st_mtim.tv_sec), nanoseconds: Int32(entry.st_mtim.tv_nsec))
    }
}
