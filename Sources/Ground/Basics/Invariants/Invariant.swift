/// States a condition that holds unless Lockstep has a bug. Never use it to validate a packet, a request or a file.
///
/// A violation aborts the process, so that tests, the simulator and the model checkers stop at the cause. A daemon
/// calls ``InvariantViolations/continueRunning(reportingTo:)``, and then this function returns even after a
/// violation. The code that follows must therefore not trap if the condition is false.
///
/// - Parameters:
///   - condition: evaluated in every build, so it must be cheap and have no side effects.
///   - message: what is wrong, with the values involved. It is evaluated only after a violation. It goes to the log, so
///     it must not contain a key, a parameter value or application data.
@inlinable @inline(__always)
package func invariant(
    _ condition: @autoclosure () -> Bool, _ message: @autoclosure () -> String, file: StaticString = #fileID,
    line: UInt = #line
) {
    if _slowPath(!condition()) { InvariantViolations.record(message, file: file, line: line) }
}
