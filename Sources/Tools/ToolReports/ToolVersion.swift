internal import ClusterTypes

/// The `--version` output of the Pacemaker-compatible tools. Scripts read it to find out which options and terms to
/// expect.
package enum ToolVersion {
    package static let program = "Pacemaker"
    package static let number = compatiblePacemakerVersion
    package static let author = "Andrew Beekhof and the Pacemaker project contributors"
    package static let build = "lockstep"
    /// The Pacemaker features that Lockstep supports, under Pacemaker's names.
    package static let features = ["cibsecrets", "corosync-ge-2", "monotonic", "remote", "systemd"]
    package static let text = "\(program) \(number)\nWritten by \(author)\n"
}

/// The program's version.
package let lockstepVersion = "0.1.0"
