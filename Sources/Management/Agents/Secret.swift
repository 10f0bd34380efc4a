package import ClusterTypes

/// The value of a resource's parameter that nodes keep in files of their own; the CIB has `lrm://` in its place.
package struct Secret: Sendable, Equatable, CustomStringConvertible {
    /// What stands where a secret belongs.
    package static let placeholder = "lrm://"

    package var resource: String
    package var parameter: String
    /// `nil` when it was deleted.
    package var value: String?
    /// When, by the clock of the node where it was changed: of two the later one counts.
    package var changed: WallTime

    package init(resource: String, parameter: String, value: String?, changed: WallTime) {
        self.resource = resource
        self.parameter = parameter
        self.value = value
        self.changed = changed
    }

    /// Without the value: descriptions end in logs.
    package var description: String { "the secret \(parameter) of \(resource)" }

    /// A text with stars in the place of these values. Those of one or two letters stay: the gaps in all words would tell them.
    package static func conceal(_ values: [String], in text: String) -> String {
        // One may be a part of another.
        values.filter { $0.count > 2 }.sorted { $0.count > $1.count }.reduce(text) { $0.replacing($1, with: "******") }
    }

    /// Whether resource and parameter can be the names of a folder and a file.
    package var isWellFormed: Bool {
        [resource, parameter].allSatisfy { name in
            !name.isEmpty && !name.hasPrefix(".") && !name.hasSuffix(".sign")
                && !name.utf8.contains { $0 == UInt8(ascii: "/") || $0 < 0x20 }
        }
    }
}

extension AgentInvocation {
    /// Puts secrets in the places that the CIB has left for them.
    ///
    /// - Parameter secret: the value of a parameter's secret, `nil` where there is none.
    /// - Returns: a parameter whose secret is missing, when the program cannot run without it.
    package mutating func reveal(_ secret: (_ parameter: String) -> String?) -> String? {
        let prefix = "OCF_RESKEY_"
        var missing: String?
        for index in environment.indices where environment[index].value == Secret.placeholder {
            guard environment[index].name.hasPrefix(prefix) else { continue }
            let parameter = String(environment[index].name.dropFirst(prefix.count))
            if let value = secret(parameter) { environment[index].value = value } else { missing = parameter }
        }
        // Fence agents read their parameters, a line each.
        let ending = Array("=\(Secret.placeholder)".utf8)
        var input: [UInt8] = []
        for line in standardInput.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: true) {
            input += line
            if line.count > ending.count, line.suffix(ending.count).elementsEqual(ending) {
                let parameter = String(decoding: line.dropLast(ending.count), as: UTF8.self)
                // A line break would begin another parameter.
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

extension AgentOutcome {
    /// Takes the values of secrets out of what the agent printed: it goes on into logs, the CIB and reports.
    ///
    /// - Parameter keepsOutput: whether standard output is an answer that must stay as it is, such as a device's list of nodes.
    package mutating func conceal(_ values: [String], keepsOutput: Bool) {
        errorOutput = Secret.conceal(values, in: errorOutput)
        if !keepsOutput { output = Secret.conceal(values, in: output) }
    }
}
