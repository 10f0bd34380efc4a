internal import CLinux
internal import DequeModule
internal import Glibc

/// A queue of output for a client, which may read it at its own pace.
package struct OutgoingBytes {
    private var pieces = Deque<[UInt8]>()
    /// The number of bytes of the first buffer that have been sent.
    private var sentBytes = 0

    package init() {}

    package var isEmpty: Bool { pieces.isEmpty }
    /// The number of queued buffers that have not been sent completely.
    package var count: Int { pieces.count }

    /// The total size in bytes of the queued buffers that have not been sent completely.
    package private(set) var size = 0

    package mutating func append(_ piece: [UInt8]) {
        if !piece.isEmpty { pieces.append(piece) }
        size += piece.count
    }

    /// Sends as much as the socket accepts without blocking.
    ///
    /// - Returns: `false` if the connection is broken.
    package mutating func flush(to descriptor: Int32) -> Bool {
        while let piece = pieces.first {
            let offset = sentBytes
            let count = piece.withUnsafeBytes { bytes in
                let rest = UnsafeRawBufferPointer(rebasing: bytes.dropFirst(offset))
                return send(descriptor, rest.baseAddress, rest.count, Int32(MSG_NOSIGNAL) | Int32(MSG_DONTWAIT))
            }
            if count < 0 {
                if errno == EINTR { continue }
                return errno == EAGAIN
            }
            sentBytes += count
            if sentBytes < piece.count { continue }
            pieces.removeFirst()
            (sentBytes, size) = (0, size - piece.count)
        }
        return true
    }
}
