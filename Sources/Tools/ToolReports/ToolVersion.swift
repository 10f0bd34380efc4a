internal import ClusterTypes

/// What the incumbents' tools answer to `--version`: scripts read it to learn which options and words to expect.
package enum ToolVersion {
    package static let program = "Pacemaker"
    package static let number = incumbentVersion
    package static let author = "Andrew Beekhof and the Pacemaker project contributors"
    package static let build = "lockstep"
    /// Those of the incumbent's features that are here, by its names.
    package static let features = ["cibsecrets", "corosync-ge-2", "monotonic", "remote", "systemd"]
    package static let text = "\(program) \(number)\nWritten by \(author)\n"
}

/// The program's version.
package let lockstepVersion = "0.1.0"
