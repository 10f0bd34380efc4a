internal import Agents
internal import Glibc
internal import Linux

/// Creates the directory in which agents find the cluster tools, as symbolic links to this daemon's `lockstep`
/// executable.
enum AgentToolDirectory {
    /// Creates the directory and its links, and returns whether that succeeded. Nothing is created if `lockstep` cannot
    /// be found.
    static func make(_ directory: String) -> Bool {
        guard let program = AgentSearchPaths.commandProgram, (try? Directory.create(directory, mode: 0o755)) != nil
        else {
            return false
        }
        return AgentTools.names.allSatisfy { name in
            let path = directory + "/" + name
            unlink(path)
            return symlink(program, path) == 0
        }
    }
}
