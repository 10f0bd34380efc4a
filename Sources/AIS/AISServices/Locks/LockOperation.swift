/// The requests of the lock service.
///
/// Handles and lock IDs have 8 bytes. The client chooses them, and they must be unique in its session. Timeouts are
/// signed nanoseconds (8 bytes), where `Int64.max` means "never". A reply is empty unless its case says otherwise.
package enum LockOperation: UInt16, Sendable, CaseIterable {
    /// Opens a resource. The body is the new handle, the name, and a flag (1 byte) that permits creating the resource.
    case open = 1
    /// Closes a handle, releases its locks and cancels its waiting requests. The body is the handle.
    case close
    /// Requests a lock through a handle. The body is the handle, the new lock ID, the ``LockMode`` (1 byte), the
    /// ``LockFlags`` (4 bytes), the waiter signal (8 bytes) and the timeout. The reply is a ``LockResult``, or
    /// `AISError.timeout`. A shared request overtakes waiting exclusive ones, as it does in OpenSAF and OpenAIS.
    case lock
    /// Releases a lock from `lock` or `acquire`. The body is the lock ID. If the request is still waiting, it is
    /// cancelled and gets the reply `AISError.interrupt`. An unknown ID gives `AISError.notExist`.
    case release
    /// Releases the orphan locks of a resource. The body is a handle.
    case purge
    /// Requests a lock by name, and creates the resource if necessary. The body is a ``NamedLockRequest``. The reply is a
    /// ``LockResult``, or `AISError.timeout`. The request never overtakes one that is already waiting.
    case acquire
    /// Asks who holds a lock. The body is a name, which need not exist. The reply is a ``LockSummary``.
    case query
    /// Like `query`, but also sends `LockCallback.changed` after every change, until the session ends.
    case watch
}

/// The codes of the lock service's callbacks.
package enum LockCallback: UInt16, Sendable {
    /// A lock is blocking a request. The body is the request's waiter signal (8 bytes), the lock's ID, the mode held and
    /// the mode requested (1 byte each). It is droppable, and is sent only for locks from `LockOperation.lock`.
    case waiter = 1
    /// The holders or waiters of a watched resource have changed. The body is a ``LockSummary``. It is not droppable.
    case changed
}

/// The mode of a lock, with the numbers of `SaLckLockModeT`.
package enum LockMode: UInt8, Sendable, CaseIterable {
    case shared = 1
    case exclusive

    /// Whether locks in the two modes cannot be held at the same time.
    package func conflicts(with other: LockMode) -> Bool { self == .exclusive || other == .exclusive }
}

/// The outcome of a lock request, with the numbers of `SaLckLockStatusT`.
package enum LockStatus: UInt8, Sendable {
    case granted = 1
    /// Waiting would cause a deadlock.
    case deadlock
    /// The lock is not available, and the request asked not to wait.
    case notQueued
    /// An orphan lock is in the way, and the request has `LockFlags.orphan`.
    case orphaned
    /// A limit on the number of locks has been reached.
    case noMore
    /// The requester already holds or is waiting for an exclusive lock on the resource.
    case duplicateExclusive
}
