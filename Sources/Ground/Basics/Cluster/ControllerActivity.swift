/// The current activity of the DC.
package enum ControllerActivity: Sendable, Equatable {
    /// There is nothing to do, and the last scheduler run was based on the current CIB.
    case idle
    /// The scheduler is running, or the DC is waiting for an action in flight before it runs the scheduler.
    case computing
    /// A transition is in progress, and `completed` of its `actions` are done.
    case transition(id: Int, completed: Int, actions: Int)
}
