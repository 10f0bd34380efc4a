/// The limits of the lock service. Locks include waiting requests and orphans. Together, the limits keep the state
/// below about 80 MiB.
package enum LockLimits {
    /// `saLckLimitGet` reports this number, which Libraries/lck/lck.c repeats.
    package static let locksPerSession = 1000
    package static let locksPerResource = 2000
    package static let locks = 50_000
    package static let handlesPerSession = 1000
    package static let handles = 50_000
    /// The number of names that are open, locked or watched.
    package static let resources = 10_000
    package static let watchesPerSession = 1000
    package static let watchersPerResource = 64
    package static let watches = 10_000
    /// The number of locks that one search for a deadlock may examine. If that is not enough, the request waits.
    package static let deadlockSearch = 20_000
    /// Looking up a long name takes time too, so the search counts this many bytes of a name as one lock.
    static let nameBytesPerLock = 32
}
