/// A line of agent output in the format of the node's log, such as `web_monitor_10000 printed: no answer`.
package struct PrintedLine: Sendable, Equatable, CustomStringConvertible {
    private static let verb = " printed: "

    /// The operation's key.
    package var operation: String
    package var text: String

    package init(operation: String, text: String) {
        self.operation = operation
        self.text = text
    }

    /// Parses a log line. Returns `nil` if the line is not agent output.
    package init?(logLine line: some StringProtocol) {
        guard let verb = line.firstRange(of: Self.verb) else { return nil }
        operation = String(line[..<verb.lowerBound].split(separator: " ").last ?? "")
        text = String(line[verb.upperBound...])
    }

    package var description: String { operation + Self.verb + text }
}
