internal import Glibc
internal import Linux

/// Reads a file of at most 512 MiB. Returns `nil` if it does not exist.
func readStoredFile(_ path: String) throws(SystemCallFailure) -> [UInt8]? {
    do { return try File.read(path, limit: 512 << 20) } catch {
        if error.code == ENOENT { return nil }
        throw error
    }
}

/// Durably replaces a file that only the daemon's user may read.
func replaceStoredFile(_ path: String, with text: String) throws(SystemCallFailure) {
    try File.replace(path, with: Array(text.utf8), permissions: .exactly(0o600), via: .reused)
}
