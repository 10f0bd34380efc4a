internal import Glibc
package import Linux

/// Opens a file for what may contain passwords, such as a CIB. Other users cannot read it, even if they could before.
package func createPrivateFile(_ path: String) throws(SystemCallFailure) -> File {
    withdrawOthersAccess(to: path)
    return try File.create(path, mode: 0o640)
}

/// Leaves a regular file, if there is one, to its owner and its group.
package func withdrawOthersAccess(to path: String) {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_mode & 0o007 != 0 else { return }
    chmod(path, status.st_mode & 0o7770)
}
