internal import CorosyncConf
internal import Linux

extension Scheduling {
    /// Gives the calling thread the configured priority.
    static func raiseCallingThread(_ system: SystemSettings) -> SchedulingClass {
        switch system.priority {
        case .highest: raiseCallingThread(usesRealTime: system.usesRealTime)
        case .lowest: raiseCallingThread(usesRealTime: system.usesRealTime, isLowest: true)
        case .nice(let value): raiseCallingThread(usesRealTime: false, nice: value)
        }
    }
}
