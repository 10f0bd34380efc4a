internal import CLinux
internal import Glibc

/// Bytes on their way to a client, which takes them when it likes.
struct OutgoingBytes {
    private var pieces: [[UInt8]] = []
    /// Pieces that are gone already, and bytes of the next one.
    private var sentPieces = 0
    private var sentBytes = 0

    var isEmpty: Bool { sentPieces == pieces.count }
    /// Pieces that are not gone yet, or not whole.
    var count: Int { pieces.count - sentPieces }

    /// Bytes of those pieces.
    var size: Int { pieces[sentPieces...].reduce(0) { $0 + $1.count } }

    mutating func append(_ piece: [UInt8]) { if !piece.isEmpty { pieces.append(piece) } }

    /// Sends what the client takes now.
    ///
    /// - Returns: `false` when it takes nothing any more, ever.
    mutating func flush(to descriptor: Int32) -> Bool {
        defer { forgetSentPieces() }
        while !isEmpty {
            let piece = pieces[sentPieces]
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
            if sentBytes == piece.count { (sentPieces, sentBytes) = (sentPieces + 1, 0) }
        }
        return true
    }

    private mutating func forgetSentPieces() {
        // Seldom enough to cost nothing, often enough that a reader who is always behind costs no memory.
        guard isEmpty || sentPieces >= 256 else { return }
        pieces.removeFirst(sentPieces)
        sentPieces = 0
    }
}
