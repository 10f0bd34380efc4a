package import ClusterTypes
internal import Totem

/// A log message from the messaging layer.
package struct MessagingReport: Sendable, Equatable, CustomStringConvertible {
    package let level: LogLevel
    package let text: String
    /// How long there was no working ring, if this message reports a membership change. It is `nil` for all other
    /// messages, which are not recorded in the cluster's timeline.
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
