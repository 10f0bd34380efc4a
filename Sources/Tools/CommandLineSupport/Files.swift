package import Glibc
internal import ToolReports

/// The whole content of a file; `-` is standard input.
///
/// - Throws: `.noInput` with path and reason; at most 256 MiB are read.
package func readFile(_ path: String) throws(CommandFailure) -> [UInt8] {
    let descriptor = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw CommandFailure(.noInput, "\(path): cannot be opened: \(systemError())") }
    defer { if descriptor != STDIN_FILENO { close(descriptor) } }
    var content: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while true {
        let count = read(descriptor, &buffer, buffer.count)
        if count < 0 && errno == EINTR { continue }
        guard count >= 0 else { throw CommandFailure(.noInput, "\(path): cannot be read: \(systemError())") }
        if count == 0 { return content }
        content.append(contentsOf: buffer[..<count])
        guard content.count <= 256 << 20 else { throw CommandFailure(.dataError, "\(path): larger than 256 MiB") }
    }
}

/// Writes a file beside its place, flushes it, and renames it into place; an existing file keeps its mode and owner unless a mode is given.
///
/// What is no file, such as `/dev/stdout` or a pipe, gets the content and stays.
///
/// - Throws: `.cannotCreate` or `.ioError` with path and reason.
package func writeFile(_ path: String, _ content: [UInt8], mode: mode_t?) throws(CommandFailure) {
    if path == "-" { return try writeAll(content, to: STDOUT_FILENO, path) }
    var present = stat()
    let exists = stat(path, &present) == 0
    if exists, present.st_mode & S_IFMT != S_IFREG {
        let descriptor = open(path, O_WRONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw CommandFailure(.cannotCreate, "\(path): \(systemError())") }
        defer { close(descriptor) }
        return try writeAll(content, to: descriptor, path)
    }
    let keepsAccess = exists && mode == nil
    let mode = mode ?? (exists ? present.st_mode & 0o7777 : 0o640)
    let temporary = path + ".new.\(getpid())"
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw CommandFailure(.cannotCreate, "\(temporary): cannot be made: \(systemError())") }
    do throws(CommandFailure) {
        defer { close(descriptor) }
        try writeAll(content, to: descriptor, temporary)
        // Only root may give a file away; other users can still keep a group that they are in.
        if keepsAccess, fchown(descriptor, present.st_uid, present.st_gid) != 0 {
            _ = fchown(descriptor, geteuid(), present.st_gid)
        }
        guard fchmod(descriptor, mode) == 0, fsync(descriptor) == 0 else {
            throw CommandFailure(.ioError, "\(temporary): \(systemError())")
        }
    } catch {
        unlink(temporary)
        throw error
    }
    guard rename(temporary, path) == 0 else {
        let reason = systemError()
        unlink(temporary)
        throw CommandFailure(.cannotCreate, "\(path): cannot be replaced: \(reason)")
    }
}

/// Writes over the content of a file that is there: others may hold it open, and it stays theirs.
///
/// Room on the disk is taken before anything is overwritten, so that a full disk loses nothing; a machine that dies meanwhile may.
///
/// - Throws: `.ioError` with path and reason.
package func overwriteFile(_ path: String, _ content: [UInt8]) throws(CommandFailure) {
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw CommandFailure(.ioError, "\(path): cannot be written: \(systemError())") }
    defer { close(descriptor) }
    var present = stat()
    guard fstat(descriptor, &present) == 0 else { throw CommandFailure(.ioError, "\(path): \(systemError())") }
    if [ENOSPC, EDQUOT].contains(posix_fallocate(descriptor, 0, off_t(max(1, content.count)))) {
        ftruncate(descriptor, present.st_size)
        throw CommandFailure(.ioError, "\(path): there is no room for the new content, it was left as it is")
    }
    try writeAll(content, to: descriptor, path)
    guard ftruncate(descriptor, off_t(content.count)) == 0, fsync(descriptor) == 0 else {
        throw CommandFailure(.ioError, "\(path): \(systemError())")
    }
}

/// Adds to the end of a file that nobody but those of this mode may read; makes it when there is none.
///
/// - Throws: `.cannotCreate` or `.ioError` with path and reason.
package func appendToFile(_ path: String, _ content: [UInt8], mode: mode_t) throws(CommandFailure) {
    let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw CommandFailure(.cannotCreate, "\(path): cannot be written: \(systemError())") }
    defer { close(descriptor) }
    guard fchmod(descriptor, mode) == 0 else { throw CommandFailure(.ioError, "\(path): \(systemError())") }
    try writeAll(content, to: descriptor, path)
}

private func writeAll(_ content: [UInt8], to descriptor: Int32, _ path: String) throws(CommandFailure) {
    var sent = 0
    while sent < content.count {
        let count = content[sent...].withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else { throw CommandFailure(.ioError, "\(path): cannot be written: \(systemError())") }
        sent += count
    }
}

/// Makes a folder, and those above it, unless it is there.
///
/// - Throws: `.cannotCreate` with path and reason.
package func makeFolder(_ path: String) throws(CommandFailure) {
    guard !fileExists(path) else { return }
    if let end = path.lastIndex(of: "/"), end > path.startIndex { try makeFolder(String(path[..<end])) }
    guard mkdir(path, 0o750) == 0 || errno == EEXIST else {
        throw CommandFailure(.cannotCreate, "\(path): cannot be made: \(systemError())")
    }
}

package func fileExists(_ path: String) -> Bool { access(path, F_OK) == 0 }

/// The names in a folder, sorted; empty when it cannot be read.
package func folderEntries(_ path: String) -> [String] {
    guard let folder = opendir(path) else { return [] }
    defer { closedir(folder) }
    var names: [String] = []
    while let entry = readdir(folder) {
        let name = withUnsafePointer(to: &entry.pointee.d_name) {
            $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
        }
        if !name.hasPrefix(".") { names.append(name) }
    }
    return names.sorted()
}

/// What `errno` says.
package func systemError() -> String { String(cString: strerror(errno)) }
