package import Basics
package import CorosyncConf

extension LogLevel {
    /// The least severe level that a `logfile_priority` or `syslog_priority` setting in corosync.conf lets through.
    package init(_ priority: LoggingSettings.Priority) {
        switch priority {
        case .emergency, .alert, .critical, .error: self = .error
        case .warning: self = .warning
        case .notice: self = .notice
        case .info: self = .info
        case .debug: self = .debug
        }
    }
}
