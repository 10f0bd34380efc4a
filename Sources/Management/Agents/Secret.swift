package import Basics
internal import XMLTree

/// A resource parameter value that each node stores in a local file. The CIB contains `lrm://` in its place.
package struct Secret: Sendable, Equatable, CustomStringConvertible {
    /// The value that stands for a secret in the CIB.
    package static let placeholder = "lrm://"

    package var resource: String
    package var parameter: String
    /// The secret value, or `nil` if it was deleted.
    package var value: String?
    /// When the secret was last changed, by the clock of the node that changed it. If two nodes have different values,
    /// the one with the later time is kept.
    package var changed: WallTime

    package init(resource: String, parameter: String, value: String?, changed: WallTime) {
        self.resource = resource
        self.parameter = parameter
        self.value = value
        self.changed = changed
    }

    /// Names the secret for log messages. It never includes the value.
    package var description: String { "the secret \(parameter) of \(resource)" }

    /// Returns the deletions that need no longer be remembered, which are all but the latest 100. A node that has missed one
    /// of those brings back a secret that nothing uses.
    package static func obsoleteDeletions(among secrets: some Sequence<Secret>) -> [Secret] {
        secrets.filter { $0.value == nil }.sorted {
            ($0.changed, $0.resource, $0.parameter) < ($1.changed, $1.resource, $1.parameter)
        }.dropLast(100)
    }

    /// Returns what to store in place of a secret that was changed at `present`, or `nil` to keep that.
    ///
    /// - Parameter isCopy: Whether this secret comes from a disk, and loses against a newer one. Otherwise, it always
    ///   wins, and gets a later time even if the nodes' clocks disagree.
    package func replacing(oneChangedAt present: WallTime?, isCopy: Bool) -> Secret? {
        guard let present, present >= changed else { return self }
        let later = WallTime(seconds: present.seconds + 1, nanoseconds: present.nanoseconds)
        return isCopy ? nil : Secret(resource: resource, parameter: parameter, value: value, changed: later)
    }

    /// Returns why a value would not reach an agent as it is, as the end of a sentence that begins with the secret.
    ///
    /// Pacemaker's file format drops white space at the end, and a remote node gets the value in XML.
    package static func problem(withValue value: String) -> String? {
        guard let last = value.utf8.last else { return "cannot be empty" }
        if last <= 0x20 { return "ends with a space, tab or line end, which cannot be stored" }
        return XMLText.forbiddenCharacter(in: value) == nil ? nil : "contains a control character"
    }

    /// Whether the resource and parameter are safe to use as directory and file names.
    package var isWellFormed: Bool {
        [resource, parameter].allSatisfy { name in
            !name.isEmpty && !name.hasPrefix(".") && !name.hasSuffix(".sign")
                && !name.utf8.contains { $0 == UInt8(ascii: "/") || $0 < 0x20 }
        }
    }
}

extension AgentInvocation {
    /// Replaces the `lrm://` placeholders in the environment and standard input with the secret values.
    ///
    /// - Parameter secret: Returns a parameter's secret, or `nil` if there is none.
    /// - Returns: The name of a parameter whose secret is missing, if the agent cannot run without it.
    package mutating func reveal(_ secret: (_ parameter: String) -> String?) -> String? {
        let prefix = "OCF_RESKEY_"
        var missing: String?
        for index in environment.indices where environment[index].value == Secret.placeholder {
            guard environment[index].name.hasPrefix(prefix) else { continue }
            let parameter = String(environment[index].name.dropFirst(prefix.count))
            if let value = secret(parameter) { environment[index].value = value } else { missing = parameter }
        }
        // Fence agents read their parameters from standard input, one per line.
        let ending = Array("=\(Secret.placeholder)".utf8)
        var input: [UInt8] = []
        for line in standardInput.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: true) {
            input += line
            if line.count > ending.count, line.suffix(ending.count).elementsEqual(ending) {
                let parameter = String(decoding: line.dropLast(ending.count), as: UTF8.self)
                // A line break in the value would inject another parameter.
                if let value = secret(parameter), !value.utf8.contains(UInt8(ascii: "\n")) {
                    input.removeLast(Secret.placeholder.utf8.count)
                    input += value.utf8
                } else {
                    missing = parameter
                }
            }
            input.append(UInt8(ascii: "\n"))
        }
        if !standardInput.isEmpty { standardInput = input }
        return runsWithoutSecrets ? nil : missing
    }
}
