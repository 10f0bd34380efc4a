/// The severity of a log message. Raw values are the priorities of syslog(3), so more severe levels compare as smaller.
package enum LogLevel: Int, Sendable, Comparable, CustomStringConvertible {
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

    /// The name of the level in log lines.
    package var description: String {
        switch self {
        case .error: "error"
        case .warning: "warning"
        case .notice: "notice"
        case .info: "info"
        case .debug: "debug"
        }
    }
}
