/// The absolute paths to which the scheduler worker writes. Nothing is written for a path that is `nil`.
struct WorkerFiles: Sendable, Equatable {
    /// The directory in which scheduler inputs are saved.
    var inputDirectory: String?
    var crashReport: String?
    /// The daemon's log file, which also gets a crash report.
    var log: String?

    /// The paths as arguments of the worker. They are positional, so they end at the first one that is missing.
    var arguments: [String] {
        [inputDirectory, crashReport, log].prefix { $0?.hasPrefix("/") == true }.compactMap(\.self)
    }
}

extension WorkerFiles {
    init(arguments: ArraySlice<String>) {
        var rest = arguments
        self.init(inputDirectory: rest.popFirst(), crashReport: rest.popFirst(), log: rest.popFirst())
    }
}
