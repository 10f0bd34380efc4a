internal import CLinux

/// The conditions that a file descriptor is ready for, or is watched for.
package struct Readiness: OptionSet, Sendable, Hashable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Data or the end of file is available.
    package static let readable = Readiness(rawValue: 1)
    package static let writable = Readiness(rawValue: 2)
    /// The peer has closed the connection or the descriptor has an error. This is always reported, even if not
    /// requested.
    package static let hangup = Readiness(rawValue: 4)

    // These test the raw bits, because generic `OptionSet` operations would dominate the per-packet cost here.

    /// Whether a read would return without blocking: with data, the end of file or an error.
    package var canRead: Bool { rawValue & 5 != 0 }
    package var canWrite: Bool { rawValue & 2 != 0 }
    package var isHungUp: Bool { rawValue & 4 != 0 }

    var epollEvents: UInt32 {
        (contains(.readable) ? EPOLLIN.rawValue : 0) | (contains(.writable) ? EPOLLOUT.rawValue : 0)
    }

    init(epollEvents events: UInt32) {
        rawValue =
            (events & EPOLLIN.rawValue != 0 ? 1 : 0) | (events & EPOLLOUT.rawValue != 0 ? 2 : 0)
            | (events & (EPOLLHUP.rawValue | EPOLLERR.rawValue) != 0 ? 4 : 0)
    }
}
