internal import Glibc
internal import Linux

/// Replaces this process with `lockstep-witness`. Returns an exit status only if that fails.
func runWitnessProgram(arguments: [String]) -> Int32 {
    let path = installedProgramPath() ?? ""
    let beside = path.lastIndex(of: "/").map { [String(path[..<$0]), path[..<$0] + "/../sbin"] } ?? []
    let program = (beside + ["/usr/sbin"]).map { $0 + "/lockstep-witness" }.first { access($0, X_OK) == 0 }
    let failure = Subprocess.execute(program ?? "lockstep-witness", arguments)
    let problem =
        failure.code == ENOENT
        ? "the witness server is not installed on this host. Install the package lockstep-witness." : "\(failure)"
    writeAll(STDERR_FILENO, Array("lockstep witness: \(problem)\n".utf8))
    return EX_UNAVAILABLE
}
