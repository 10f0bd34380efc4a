/// The overhead that encryption and authentication add to a packet: a leading salt, block padding and a trailing
/// digest.
///
/// - Source: the MTU calculations in onwire.c of kronosnet 1.25.
package struct CryptoOverhead: Sendable, Equatable {
    /// The cipher's block size in bytes; 0 if packets are not encrypted.
    package var blockSize: Int
    package var saltSize: Int
    package var digestSize: Int

    package static let plain = CryptoOverhead(blockSize: 0, saltSize: 0, digestSize: 0)

    package init(blockSize: Int, saltSize: Int, digestSize: Int) {
        self.blockSize = blockSize
        self.saltSize = saltSize
        self.digestSize = digestSize
    }

    /// Returns the length on the wire, in bytes, of a packet whose plaintext is `length` bytes long. A block cipher
    /// always adds at least one byte of padding.
    package func encryptedLength(_ length: Int) -> Int {
        let padding = blockSize == 0 ? 0 : blockSize - length % blockSize
        return length + padding + saltSize + digestSize
    }

    /// Returns the number of payload bytes that fit in a datagram of the given length, or 0 if none do.
    func contentLength(inDatagram length: Int) -> Int {
        var room = length - saltSize - digestSize
        if blockSize > 0 { room -= room % blockSize + 1 }
        return max(0, room - WireFormat.longestHeader)
    }
}
