internal import Glibc

/// The top directory of the source checkout: the working directory, or the nearest one above it that has a manifest.
///
/// `#filePath` cannot tell, because the compiler sees every checkout at the same path; see tools/with-compiler-cache.
package let checkout: String = {
    var directory = "."
    for _ in 0..<32 where access(directory + "/Package.swift", F_OK) != 0 { directory += "/.." }
    guard access(directory + "/Package.swift", F_OK) == 0, let path = realpath(directory, nil) else {
        preconditionFailure("run the tests in Lockstep's source checkout")
    }
    defer { free(path) }
    return String(cString: path)
}()
