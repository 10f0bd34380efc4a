internal import ClusterConfiguration
internal import Glibc
internal import ToolReports

/// `keygen`: generates the key that the cluster nodes share.
let keygenCommand = Command(
    "keygen", "Generate the cluster's authentication key",
    usage: ["[FILE]"],
    details: """
        Writes 256 random bytes to FILE with mode 0400. The default is the node's authkey file. Copy the file to every
        node; it is used to authenticate and encrypt cluster traffic.
        """,
    options: [
        CommandOption("key-file", "k", value: "FILE", "Write the key to FILE"),
        CommandOption("less-secure", "l", "Ignored (accepted for compatibility)"),
    ], words: [.file]
) { session, arguments in
    let path = arguments.value("key-file") ?? arguments.word(0) ?? NodeDirectory(root: session.root).authKey
    if fileExists(path), !session.options.forces {
        throw CommandFailure(
            .exists, "\(path) already exists",
            advice:
                "Nodes with different keys cannot communicate. To overwrite the key, use --force, then copy it to all nodes."
        )
    }
    try makeFolder(ofFile: path)
    try writeFile(path, newClusterKey(), mode: 0o400)
    session.console.note(
        "key written to \(path); copy it to the same path on the other nodes, with the same permissions")
}

func newClusterKey() -> [UInt8] { randomBytes(256) }

/// Returns bytes from the system's cryptographically secure random number generator.
func randomBytes(_ count: Int) -> [UInt8] {
    var generator = SystemRandomNumberGenerator()
    return (0..<count).map { _ in UInt8.random(in: .min ... .max, using: &generator) }
}

func makeFolder(ofFile path: String) throws(CommandFailure) {
    guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else { return }
    let folder = String(path[..<slash])
    if fileExists(folder) { return }
    try makeFolder(ofFile: folder)
    guard mkdir(folder, 0o755) == 0 || errno == EEXIST else {
        throw CommandFailure(.cannotCreate, "cannot create directory \(folder): \(systemError())")
    }
}
