internal import Linux

/// Returns the contents of a file, or `nil` if it cannot be read.
func contents(of path: String) -> [UInt8]? { try? File.read(path) }

/// Writes a file and returns whether that succeeded.
@discardableResult func store(_ bytes: some Collection<UInt8>, in path: String) -> Bool {
    (try? File.write(Array(bytes), to: path, mode: 0o666)) != nil
}

/// Runs a program for at most `limit` seconds and appends its output to a file.
///
/// - Returns: its exit code, 124 if it timed out, or `nil` if it could not be started or was killed by a signal.
func runProgram(_ arguments: [String], output: String, limit: Int) -> Int32? {
    var child = Subprocess("timeout", [String(limit)] + arguments)
    child.searchesPath = true
    (child.input, child.output, child.errorOutput) = (.null, .appendingTo(output), .null)
    return if case .exited(let code)? = try? child.run() { code } else { nil }
}
