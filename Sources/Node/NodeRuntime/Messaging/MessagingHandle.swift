internal import ClusterTypes

/// What the rest of the daemon asks of the messaging, whoever does it.
struct MessagingHandle: Sendable {
    /// Begin; everything that is delivered may come from now on.
    var start: @Sendable () -> Void
    /// Requests that were made together, in order.
    var send: @Sendable ([MessagingRequest]) -> Void
    /// The configuration was read again, for whoever has this number, or why the file is not usable.
    var reloaded: @Sendable (Result<MessagingDriver.Reloaded, DaemonFailure>, UInt64) -> Void
    /// Settings that programs have changed hold; `nil` when they are not possible.
    var tuned: @Sendable (MessagingDriver.Reloaded?) -> Void
    /// Calls back from its thread, which shows that this one does not hang.
    var call: @Sendable (@escaping @Sendable () -> Void) -> Void
    /// Leave; answered by `messagingStopped`.
    var stop: @Sendable (_ keepsWatchdog: Bool) -> Void
}
