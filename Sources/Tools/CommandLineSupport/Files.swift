package import Glibc
internal import SystemAccess
internal import ToolReports

/// The whole content of a file; `-` is standard input.
///
/// - Throws: `.noInput` with path and reason; at most 256 MiB are read.
package func readFile(_ path: String) throws(CommandFailure) -> [UInt8] {
    do { return try File.input(path).readAll(limit: 256 << 20) } catch {
        guard error.code == EFBIG else { throw CommandFailure(.noInput, error.description) }
        throw CommandFailure(.dataError, "\(path): larger than 256 MiB")
    }
}

/// Writes a file beside its place, flushes it, and renames it into place; an existing file keeps its mode and owner unless a mode is given.
///
/// What is no file, such as `/dev/stdout` or a pipe, gets the content and stays.
///
/// - Throws: `.cannotCreate` or `.ioError` with path and reason.
package func writeFile(_ path: String, _ content: [UInt8], mode: mode_t?) throws(CommandFailure) {
    do throws(SystemCallFailure) {
        if path == "-" { return try File(borrowing: STDOUT_FILENO, name: "standard output").write(content) }
        if fileExists(path), !File.isRegular(path) { return try File(path, flags: O_WRONLY).write(content) }
        let permissions: File.Permissions = mode.map { .exactly($0) } ?? .preserved(orNew: 0o640)
        try File.replace(path, with: content, permissions: permissions, via: .perProcess)
    } catch { throw writeFailure(error) }
}

/// Writes over the content of a file that is there: others may hold it open, and it stays theirs.
///
/// Room on the disk is taken before anything is overwritten, so that a full disk loses nothing; a machine that dies meanwhile may.
///
/// - Throws: `.ioError` with path and reason.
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

/// Adds to the end of a file that nobody but those of this mode may read; makes it when there is none.
///
/// - Throws: `.cannotCreate` or `.ioError` with path and reason.
package func appendToFile(_ path: String, _ content: [UInt8], mode: mode_t) throws(CommandFailure) {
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

/// Makes a folder, and those above it, unless it is there.
///
/// - Throws: `.cannotCreate` with path and reason.
package func makeDirectory(_ path: String) throws(CommandFailure) {
    do { try Directory.create(path, mode: 0o750, parentMode: 0o750) } catch {
        throw CommandFailure(.cannotCreate, error.description)
    }
}

package func fileExists(_ path: String) -> Bool { access(path, F_OK) == 0 }

/// The names in a folder, sorted; empty when it cannot be read.
package func directoryEntries(_ path: String) -> [String] {
    Directory.names(in: path).filter { !$0.hasPrefix(".") }
}

/// What `errno` says.
package func systemError() -> String { String(cString: strerror(errno)) }
