/// A wall-clock time: whole seconds since 1970-01-01T00:00:00Z, plus nanoseconds.
///
/// The state machines receive it as data. Only the I/O layer reads the clock.
package struct WallTime: Hashable, Sendable, Comparable {
    package let seconds: Int64
    /// The fraction of the second, from 0 to 999,999,999 nanoseconds.
    package let nanoseconds: Int32

    package init(seconds: Int64, nanoseconds: Int32 = 0) {
        self.seconds = seconds
        self.nanoseconds = nanoseconds
    }

    package static func < (left: WallTime, right: WallTime) -> Bool {
        (left.seconds, left.nanoseconds) < (right.seconds, right.nanoseconds)
    }
}
