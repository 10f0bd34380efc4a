package import EventLoop
internal import Glibc

/// Small files, whole.
package enum FileAccess {
    /// Reads a file of at most `limit` bytes.
    package static func read(_ path: String, limit: Int) throws(SystemCallFailure) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { throw .latest(path) }
        defer { close(descriptor) }
        var content: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = Glibc.read(descriptor, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            if count < 0 { throw .latest(path) }
            if count == 0 { return content }
            content += buffer[..<count]
            if content.count > limit { throw SystemCallFailure(path, code: EFBIG) }
        }
    }

    /// The names of all that is in a folder, in any order; none when there is no such folder.
    static func names(in folder: String) -> [String] {
        guard let listing = opendir(folder) else { return [] }
        defer { closedir(listing) }
        var names: [String] = []
        while let entry = readdir(listing) {
            names.append(
                withUnsafePointer(to: &entry.pointee.d_name) {
                    $0.withMemoryRebound(to: CChar.self, capacity: Int(NAME_MAX) + 1) { String(cString: $0) }
                })
        }
        return names
    }

    /// The paths of the regular files in a folder, in the order of their names; none when there is no such folder.
    package static func regularFiles(in folder: String) -> [String] {
        names(in: folder).map { "\(folder)/\($0)" }.filter { path in
            var information = stat()
            return stat(path, &information) == 0 && information.st_mode & S_IFMT == S_IFREG
        }.sorted()
    }

    /// Writes a file so that after a crash it has the old or the new content. An existing file keeps its owner and mode.
    ///
    /// - Parameters:
    ///   - mode: for a file that does not exist yet.
    ///   - isSecret: takes away any access that all users had.
    ///   - isDurable: whether it survives a power cut on return. If not, it may be empty after one.
    package static func replace(
        _ path: String, with content: [UInt8], mode: UInt32 = 0o600, isSecret: Bool = false, isDurable: Bool = true
    ) throws(SystemCallFailure) {
        let temporary = path + ".new"
        var old = stat()
        let exists = stat(path, &old) == 0
        // Another process may still have an old temporary file open.
        unlink(temporary)
        let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor < 0 { throw .latest(temporary) }
        do throws(SystemCallFailure) {
            defer { close(descriptor) }
            // Only root may give a file away. Without its group, the group's access would go to another one.
            let keepsOwner = !exists || fchown(descriptor, old.st_uid, old.st_gid) == 0
            let allowed: mode_t = (isSecret ? 0o770 : 0o777) & (keepsOwner ? 0o777 : 0o707)
            if fchmod(descriptor, (exists ? old.st_mode : mode) & allowed) != 0 { throw .latest(temporary) }
            var written = 0
            while written < content.count {
                let count = content[written...].withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
                if count < 0, errno == EINTR { continue }
                if count < 0 { throw .latest(temporary) }
                written += count
            }
            if isDurable, fsync(descriptor) != 0 { throw .latest(temporary) }
            if rename(temporary, path) != 0 { throw .latest(path) }
        } catch {
            unlink(temporary)
            throw error
        }
        guard isDurable else { return }
        // The new name itself must survive as well.
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        let folderDescriptor = open(folder.isEmpty ? "/" : folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        if folderDescriptor < 0 { throw .latest(folder) }
        defer { close(folderDescriptor) }
        if fsync(folderDescriptor) != 0 { throw .latest(folder) }
    }

    /// Writes over a file that has just this length, without needing space for it; on return it survives a power cut.
    ///
    /// - Returns: false when there is no such file, or it has another length; it is untouched then.
    package static func overwrite(_ path: String, with content: [UInt8]) throws(SystemCallFailure) -> Bool {
        let descriptor = open(path, O_WRONLY | O_CLOEXEC)
        if descriptor < 0 {
            if errno == ENOENT { return false }
            throw .latest(path)
        }
        defer { close(descriptor) }
        var information = stat()
        if fstat(descriptor, &information) != 0 { throw .latest(path) }
        guard information.st_size == content.count else { return false }
        var count = pwrite(descriptor, content, content.count, 0)
        while count < 0, errno == EINTR { count = pwrite(descriptor, content, content.count, 0) }
        if count < 0 { throw .latest(path) }
        if count != content.count { throw SystemCallFailure(path, code: EIO) }
        if fsync(descriptor) != 0 { throw .latest(path) }
        return true
    }

    /// Makes a directory and its parents; one that exists keeps its mode.
    package static func makeDirectory(_ path: String, mode: UInt32) throws(SystemCallFailure) {
        if mkdir(path, mode_t(mode)) == 0 || errno == EEXIST { return }
        guard errno == ENOENT, let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
            throw .latest(path)
        }
        try makeDirectory(String(path[..<slash]), mode: 0o755)
        if mkdir(path, mode_t(mode)) != 0, errno != EEXIST { throw .latest(path) }
    }
}
