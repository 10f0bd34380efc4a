package import Basics
internal import Glibc
internal import Linux

/// Reads a whole file, or standard input if `path` is `-`.
///
/// - Throws: `.noInput` with the path and reason, or `.dataError` if the file has more than `limit` bytes.
package func readFile(_ path: String, limit: Int = File.sizeLimit) throws(CommandFailure) -> [UInt8] {
    do { return try File.input(path).readAll(limit: limit) } catch {
        guard error.code == EFBIG else { throw CommandFailure(.noInput, error.description) }
        throw CommandFailure(.dataError, "\(inputName(path)): larger than the limit of \(limit >> 20) MiB")
    }
}

/// Reads a user's text file like `readFile`, and decodes it with `UserText`.
package func readTextFile(
    _ path: String, limit: Int = UserText.sizeLimit, replacesInvalid: Bool = false
) throws(CommandFailure) -> String {
    let bytes = try readFile(path, limit: limit)
    do { return try UserText.decode(bytes, replacesInvalid: replacesInvalid) } catch {
        throw CommandFailure(error, in: inputName(path))
    }
}

/// Returns what a message calls the input file `path`.
package func inputName(_ path: String) -> String { path == "-" ? "standard input" : path }

extension CommandFailure {
    package init(_ failure: TextFailure, in source: String) {
        let place = source + (failure.line > 0 ? ", line \(failure.line)" : "")
        self.init(.dataError, "\(place): \(failure.reason)", advice: failure.advice)
    }
}

/// Replaces a file atomically by writing a temporary file, syncing it and renaming it. An existing file keeps its mode
/// and owner unless `mode` is given.
///
/// Special files, such as `/dev/stdout` or a pipe, are written to directly.
///
/// - Throws: `.cannotCreate` or `.ioError` with the path and reason.
package func writeFile(_ path: String, _ content: [UInt8], mode: UInt32?) throws(CommandFailure) {
    do throws(SystemCallFailure) {
        if path == "-" { return try File(borrowing: STDOUT_FILENO, name: "standard output").write(content) }
        if fileExists(path), !File.isRegular(path) { return try File(path, flags: O_WRONLY).write(content) }
        let permissions: File.Permissions = mode.map { .exactly($0) } ?? .preserved(orNew: 0o640)
        try File.replace(path, with: content, permissions: permissions, via: .perProcess)
    } catch { throw writeFailure(error) }
}

/// Overwrites an existing file in place, so that it keeps its owner and remains valid for processes that have it open.
///
/// Disk space is reserved first, so a full disk cannot cause data loss. A system crash during the write can.
///
/// - Throws: `.ioError` with the path and reason.
package func overwriteFile(_ path: String, _ content: [UInt8]) throws(CommandFailure) {
    do throws(SystemCallFailure) {
        let file = try File(path, flags: O_WRONLY)
        var present = stat()
        guard fstat(file.descriptor, &present) == 0 else { throw .latest("cannot examine \(path)") }
        let code = posix_fallocate(file.descriptor, 0, off_t(max(1, content.count)))
        if [ENOSPC, EDQUOT].contains(code) {
            ftruncate(file.descriptor, present.st_size)
            throw SystemCallFailure("cannot write \(path), so it was left unchanged", code: code)
        }
        try file.write(content)
        guard ftruncate(file.descriptor, off_t(content.count)) == 0 else { throw .latest("cannot truncate \(path)") }
        try file.sync()
    } catch { throw CommandFailure(.ioError, error.description) }
}

/// Appends to a file, creating it if necessary. The file's permissions are set to `mode` before anything is written.
///
/// - Throws: `.cannotCreate` or `.ioError` with the path and reason.
package func appendToFile(_ path: String, _ content: [UInt8], mode: UInt32) throws(CommandFailure) {
    do throws(SystemCallFailure) {
        let file = try File(path, flags: O_WRONLY | O_APPEND | O_CREAT, mode: mode)
        try file.setMode(mode)
        try file.write(content)
    } catch { throw writeFailure(error) }
}

private func writeFailure(_ failure: SystemCallFailure) -> CommandFailure {
    let isTransferError = [ENOSPC, EDQUOT, EIO, EFBIG, EPIPE, EBADF].contains(failure.code)
    return CommandFailure(isTransferError ? .ioError : .cannotCreate, failure.description)
}

/// Creates a directory and its parents, unless they already exist.
///
/// - Throws: `.cannotCreate` with the path and reason.
package func makeDirectory(_ path: String) throws(CommandFailure) {
    do { try Directory.create(path, mode: 0o750, parentMode: 0o750) } catch {
        throw CommandFailure(.cannotCreate, error.description)
    }
}

package func fileExists(_ path: String) -> Bool { access(path, F_OK) == 0 }

/// Returns the sorted names in a directory, without hidden entries. Empty if the directory cannot be read.
package func directoryEntries(_ path: String) -> [String] {
    Directory.names(in: path).filter { !$0.hasPrefix(".") }
}
