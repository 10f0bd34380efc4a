internal import ToolSupport

/// Stops resources that are about to be deleted, and calls `wait`. Interruptions must be held.
///
/// - Parameter wereRunning: Whether to start them again if the user interrupts the wait.
package func stopForRemoval<Value>(_ ids: [String], wereRunning: Bool, _ session: Session, wait: () throws -> Value)
    throws -> Value
{
    do {
        try session.run(["resource", "stop"] + ids)
        return try wait()
    } catch  where wereRunning && session.facilities.interruptions.isWaiting() {
        session.options.waits = false
        try session.run(["resource", "start"] + ids)
        session.console.note("nothing was deleted, and the cluster will start \(list(ids, last: "and")) again")
        throw error
    }
}
