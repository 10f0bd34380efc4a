internal import Basics
internal import XMLTree

/// The `--version` output of the Pacemaker-compatible tools. Scripts read it to find out which options and terms to
/// expect.
package enum ToolVersion {
    package static let program = "Pacemaker"
    package static let number = compatiblePacemakerVersion
    package static let author = "the authors of Lockstep"
    package static let build = "lockstep"
    /// The Pacemaker features that Lockstep supports, under Pacemaker's names.
    package static let features = ["cibsecrets", "corosync-ge-2", "monotonic", "remote", "systemd"]
    package static let text = "\(program) \(number)\nWritten by \(author)\n"
}

extension ToolOutput {
    /// Adds the answer to `--version`.
    package mutating func reportVersion() {
        verbatim(ToolVersion.text)
        add(
            XMLElement(
                "version",
                [
                    "program": ToolVersion.program, "version": ToolVersion.number, "author": ToolVersion.author,
                    "build": ToolVersion.build, "features": ToolVersion.features.joined(separator: " "),
                ]))
    }
}
