package import ClusterTypes
internal import Totem

/// Something a person reading the log may want to know, in words.
package struct MessagingReport: Sendable, Equatable, CustomStringConvertible {
    package let level: LogLevel
    package let text: String
    /// Of a report that says who is in the ring now, and why others are not: for how long there had been no ring that worked. `nil`
    /// for all others, which are no part of the cluster's timeline.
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
