internal import EventLoop
internal import Glibc

/// A number that must survive restarts, in a file of its own.
///
/// The file always has the same length and is written in place: that needs no new block, so it works on a full disk too, where the
/// node would else take part in no new ring. So few bytes lie in one sector, which a power cut leaves old or new.
struct StoredNumber {
    /// As many digits as the largest number has, and the end of the line.
    private static let length = String(UInt64.max).utf8.count + 1

    let path: String
    /// What the number is, for messages.
    let meaning: String
    /// What a person should do about a damaged file.
    let remedy: String

    /// The stored number; 0 on a new node, and for a file that a power loss has left empty or filled with zero bytes.
    ///
    /// - Throws: when the file holds something else than a number.
    func load() throws(DaemonFailure) -> UInt64 {
        let content: [UInt8]
        do { content = try FileAccess.read(path, limit: 64) } catch {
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

    /// Durable on return.
    func store(_ number: UInt64) throws(SystemCallFailure) {
        let digits = String(number)
        let content = Array((String(repeating: "0", count: Self.length - 1 - digits.utf8.count) + digits + "\n").utf8)
        if try !FileAccess.overwrite(path, with: content) { try FileAccess.replace(path, with: content) }
    }
}
