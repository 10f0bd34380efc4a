package import Basics
internal import Totem

/// A log message from the messaging layer.
package struct MessagingReport: Sendable, Equatable, CustomStringConvertible {
    package let level: LogLevel
    package let text: String
    /// For a message that reports a membership change, how long the node was without a working ring. It is `nil` for
    /// any other message. Only messages that have this value are recorded in the cluster's timeline.
    package let interruption: Duration?

    package init(_ level: LogLevel, _ text: String, interruption: Duration? = nil) {
        self.level = level
        self.text = text
        self.interruption = interruption
    }

    package var description: String { text }
}

extension MessagingReport {
    init(_ report: RingReport) {
        let level: LogLevel =
            switch report {
            case .gathering, .ringInstalled: .notice
            case .packetRejected, .tokenLate, .processPaused: .warning
            case .retransmitRequested: .debug
            }
        if case .ringInstalled(_, _, let interruption) = report {
            self.init(level, report.description, interruption: interruption)
        } else {
            self.init(level, report.description)
        }
    }
}
