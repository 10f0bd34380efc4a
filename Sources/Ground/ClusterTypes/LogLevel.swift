/// The severity of a log message. Raw values are the priorities of syslog(3), so more severe levels compare as smaller.
package enum LogLevel: Int, Sendable, Comparable {
    /// The administrator must act now.
    case error = 3
    /// The administrator should investigate, but nothing has been lost yet.
    case warning = 4
    /// A significant event that needs no action.
    case notice = 5
    case info = 6
    /// Detail for developers.
    case debug = 7

    package static func < (left: LogLevel, right: LogLevel) -> Bool { left.rawValue < right.rawValue }
}
