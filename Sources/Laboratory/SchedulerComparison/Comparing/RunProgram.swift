internal import SystemAccess

/// Reads a whole file; `nil` when it cannot be read.
func contents(of path: String) -> [UInt8]? { try? File.read(path) }

/// Writes a whole file; false when it cannot.
@discardableResult func store(_ bytes: some Collection<UInt8>, in path: String) -> Bool {
    (try? File.write(Array(bytes), to: path, mode: 0o666)) != nil
}

/// Runs a program to its end and appends its output to a file, for at most `limit` seconds.
///
/// - Returns: its exit code, 124 when it was stopped, `nil` when it could not be started or a signal ended it.
func runProgram(_ arguments: [String], output: String, limit: Int) -> Int32? {
    var child = Subprocess("timeout", [String(limit)] + arguments)
    child.searchesPath = true
    (child.input, child.output, child.errorOutput) = (.null, .appendingTo(output), .null)
    return if case .exited(let code)? = try? child.run() { code } else { nil }
}
