internal import Glibc
internal import Linux

/// A new directory that only the current user can enter. A predictable name in `/tmp` would let other users read or
/// replace the files, which may contain passwords.
package struct TemporaryDirectory {
    package let path: String

    /// Creates the directory in `$TMPDIR` or `/tmp`.
    ///
    /// - Throws: `.cannotCreate` with the path and reason.
    package init(environment: [String: String]) throws(CommandFailure) {
        let parent = environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
        var template = Array("\(parent)/lockstep.XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw CommandFailure(.cannotCreate, SystemCallFailure.latest(parent).description)
        }
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Removes the directory and its contents, without following symbolic links.
    package func remove() { Directory.removeTree(path) }
}
