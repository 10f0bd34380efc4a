internal import Agents

/// An operation result given on the command line, as `RESOURCE_TASK_INTERVAL@NODE=STATUS`.
struct OperationSpecification: Sendable, Equatable {
    var resource: String
    var task: String
    /// The operation's interval, in milliseconds.
    var interval: UInt32
    var node: String
    /// The exit status of the agent.
    var status: Int32

    /// The reason why a specification is invalid.
    enum Failure: Error, Equatable {
        /// Only this many of the three fields (key, node and status) were found.
        case incomplete(fields: Int)
        case malformedKey
    }

    init(_ text: String) throws(Failure) {
        let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
        guard let key = parts.first, !key.isEmpty else { throw .incomplete(fields: text.isEmpty ? -1 : 0) }
        guard parts.count == 2, !parts[1].isEmpty, !parts[1].hasPrefix("=") else { throw .incomplete(fields: 1) }
        let rest = parts[1].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        node = String(rest[0])
        guard rest.count == 2, let status = Self.leadingInteger(rest[1]) else { throw .incomplete(fields: 2) }
        self.status = status
        guard let name = OperationName(key) else { throw .malformedKey }
        interval = name.interval
        task = name.task
        resource = name.resource
    }

    /// Parses the integer at the start of the text, ignoring leading blanks.
    static func leadingInteger(_ text: Substring) -> Int32? {
        let body = text.drop { $0 == " " || $0 == "\t" }
        let sign = body.first == "-" || body.first == "+" ? 1 : 0
        return Int32(body.prefix(sign) + body.dropFirst(sign).prefix { $0.isASCII && $0.isNumber })
    }
}
