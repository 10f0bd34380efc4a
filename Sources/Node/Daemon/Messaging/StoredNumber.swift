internal import Glibc
internal import Linux

/// A number that is stored in its own file and survives restarts.
///
/// The file has a fixed length and is overwritten in place. This allocates no disk space, so a node with a full disk
/// can still store its ring sequence number and join the cluster. The content fits in one sector, so a power failure
/// leaves either the old or the new value.
struct StoredNumber {
    /// The length of the file in bytes: the digits of the largest value, plus a newline.
    private static let length = String(UInt64.max).utf8.count + 1

    let path: String
    /// A description of the number, for error messages.
    let meaning: String
    /// Advice on what to do if the file is damaged.
    let remedy: String

    /// Returns the stored number. Returns 0 on a new node, and if a power failure has left the file empty or filled
    /// with zero bytes.
    ///
    /// - Throws: if the file contains anything other than a number.
    func load() throws(DaemonFailure) -> UInt64 {
        let content: [UInt8]
        do { content = try File.read(path, limit: 64) } catch {
            if error.code == ENOENT { return 0 }
            throw DaemonFailure(.system, error.description)
        }
        if content.allSatisfy({ $0 == 0 || $0 == UInt8(ascii: "\n") }) { return 0 }
        let text = String(decoding: content.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        guard let number = UInt64(text) else {
            throw DaemonFailure(.system, "\(path): expected \(meaning), found '\(text)'; \(remedy)")
        }
        return number
    }

    /// Stores the number durably.
    func store(_ number: UInt64) throws(SystemCallFailure) {
        let digits = String(number)
        let content = Array((String(repeating: "0", count: Self.length - 1 - digits.utf8.count) + digits + "\n").utf8)
        if try !overwrite(with: content) { try File.replace(path, with: content) }
    }

    /// Durably overwrites the file in place, which needs no free disk space.
    ///
    /// - Returns: false, leaving the file unchanged, if it is missing or has a different length.
    private func overwrite(with content: [UInt8]) throws(SystemCallFailure) -> Bool {
        if access(path, F_OK) != 0, errno == ENOENT { return false }
        let file = try File(path, flags: O_WRONLY)
        var status = stat()
        guard fstat(file.descriptor, &status) == 0 else { throw .latest("cannot examine \(path)") }
        guard status.st_size == content.count else { return false }
        try file.write(content)
        try file.sync()
        return true
    }
}
