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
        stored(parameter, ofResource: resource)?.value
    }

    /// Returns all secrets on disk. Deleted secrets are included, with a `nil` value.
    package func all() -> [Secret] {
        Directory.names(in: path).flatMap { resource in
            Directory.names(in: "\(path)/\(resource)").filter { $0.hasSuffix(".sign") }.compactMap {
                stored(String($0.dropLast(5)), ofResource: resource)
            }
        }
    }

    /// Returns whether the secret on disk was changed or deleted at the same time as `secret`, or later.
    package func supersedes(_ secret: Secret) -> Bool { changeTime(of: secret).map { $0 >= secret.changed } ?? false }

    private func changeTime(of secret: Secret) -> WallTime? {
        stored(secret.parameter, ofResource: secret.resource)?.changed
    }

    /// Reads a secret or its deletion. A value without a matching digest is half written, as on a full disk. It counts as
    /// absent, so that any other node's copy replaces it.
    private func stored(_ parameter: String, ofResource resource: String) -> Secret? {
        let name = Secret(resource: resource, parameter: parameter, value: nil, changed: WallTime(seconds: 0))
        guard name.isWellFormed, let digest = text(file(name) + ".sign") else { return nil }
        let value = digest == Self.deleted ? nil : text(file(name))
        guard digest == value.map({ md5Digest(of: Array($0.utf8)) }) ?? Self.deleted,
            let changed = changeTime(value == nil ? file(name) + ".sign" : file(name))
        else { return nil }
        let secret = Secret(resource: resource, parameter: parameter, value: value, changed: changed)
        return secret.isWellFormed ? secret : nil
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
