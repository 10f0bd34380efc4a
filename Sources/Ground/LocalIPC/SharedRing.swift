internal import CLinux
internal import Glibc

/// A shared-memory ring buffer between the daemon and a local client. Each connection has three: for requests,
/// responses and events. Each message in a ring buffer is called a chunk.
///
/// A ring buffer consists of a header file, with the read and write positions and a semaphore, and a data file. Client
/// libraries map the data twice in a row, so that a chunk that wraps around is contiguous. This class maps it only once
/// and copies such a chunk in two parts, because the kernel's limit on memory mappings determines how many clients can
/// connect.
///
/// The peer can write to the shared memory, so none of its content is trusted. This class keeps private copies of its
/// own position and the buffer size, validates the peer's position on every use, and copies each chunk before examining
/// it. A client that corrupts its ring buffers can therefore break only its own connection.
///
/// - Source: libqb's ring buffer (qbrb.h), as its clients map it. Positions count 4-byte words. A chunk consists of its
///   length in bytes, a marker and the data, padded to a whole word.
package final class SharedRing {
    /// The reason why a ring is no longer usable.
    package enum Damage: Error, Equatable {
        /// The peer's read position is outside the ring buffer.
        case position(UInt32)
        /// The client signaled that it had written a chunk (a message), but the chunk's marker word is not the value
        /// for a complete chunk. The payload is the value that was found.
        case mark(UInt32)
        case length(UInt32)
    }

    /// The size of the ring buffer's header in bytes, up to and including the flow control field.
    package static let headerSize = 8256
    private static let headerPath = 12
    private static let dataPath = 4108
    private static let pathLimit = 4096
    private static let references = 8204
    private static let semaphore = 8208
    private static let holdWord = 8240
    private static let mark: UInt32 = 0xA1A1_A1A1
    private static let unfinishedMark: UInt32 = 0xA110_CED0
    private static let usedMark: UInt32 = 0xD0D0_D0D0
    private static let margin = 12

    private let header: UnsafeMutableRawPointer
    private let data: UnsafeMutableRawPointer
    private let wordCount: Int
    /// The offset, in 4-byte words, at which this process reads or writes the next chunk.
    private var position = 0

    /// Returns the size of the data file for chunks of up to `chunkLimit` bytes, as both sides compute it.
    package static func dataSize(chunkLimit: Int) -> Int {
        let page = Int(getpagesize())
        return (chunkLimit + margin + 1 + page - 1) / page * page
    }

    /// Initializes a ring in memory that is already mapped.
    ///
    /// - Parameters:
    ///   - header: `headerSize` zeroed bytes of shared memory.
    ///   - data: `dataSize` bytes of shared memory.
    init(
        header: UnsafeMutableRawPointer, data: UnsafeMutableRawPointer, dataSize: Int, headerPath: String,
        dataPath: String
    ) {
        self.header = header
        self.data = data
        wordCount = dataSize / 4
        lockstep_store_word(header + 8, UInt32(clamping: wordCount))
        Self.copy(headerPath, to: header + Self.headerPath)
        Self.copy(dataPath, to: header + Self.dataPath)
        lockstep_store_word(header + Self.references, 1)
        _ = lockstep_semaphore_init(header + Self.semaphore)
    }

    /// Attaches, as a client, to a ring that the server has initialized.
    ///
    /// - Parameters:
    ///   - header: `headerSize` bytes of shared memory.
    ///   - data: `dataSize` bytes of shared memory.
    /// - Returns: `nil` if the ring has a different size.
    package init?(joining header: UnsafeMutableRawPointer, data: UnsafeMutableRawPointer, dataSize: Int) {
        self.header = header
        self.data = data
        wordCount = dataSize / 4
        guard Int(exactly: lockstep_load_word(header + 8)) == wordCount else { return nil }
        lockstep_store_word(header + Self.references, lockstep_load_word(header + Self.references) &+ 1)
    }

    /// Whether the reader has asked the writer to pause.
    package var isHeld: Bool { lockstep_load_word(header + Self.holdWord) != 0 }

    private static func copy(_ path: String, to place: UnsafeMutableRawPointer) {
        let bytes = Array(path.utf8.prefix(pathLimit - 1))
        bytes.withUnsafeBytes { if let start = $0.baseAddress { place.copyMemory(from: start, byteCount: $0.count) } }
    }

    /// Asks the writer to pause or resume. libqb clients get `EAGAIN` while paused.
    func setHold(_ isHeld: Bool) { lockstep_store_word(header + Self.holdWord, isHeld ? 1 : 0) }

    // MARK: Reading

    /// Copies the next chunk (message) to the end of `block`. Call it only after the peer has signaled a new chunk on
    /// the socket. Throws if the chunk is incomplete or larger than `limit` bytes.
    package func read(limit: Int, into block: inout [UInt8]) throws(Damage) {
        lockstep_semaphore_take(header + Self.semaphore)
        try take(limit: limit, into: &block)
    }

    /// Waits for the next chunk and returns it, or returns `nil` on timeout.
    package func read(limit: Int, waitingAtMost milliseconds: Int32) throws(Damage) -> [UInt8]? {
        // Waiting also decrements the semaphore for this chunk.
        guard lockstep_semaphore_wait(header + Self.semaphore, milliseconds) == 0 else { return nil }
        var bytes: [UInt8] = []
        try take(limit: limit, into: &bytes)
        return bytes
    }

    private func take(limit: Int, into block: inout [UInt8]) throws(Damage) {
        let (lengthPlace, markPlace) = (place(ofWord: position), place(ofWord: position + 1))
        let mark = lockstep_load_word(markPlace)
        guard mark == Self.mark else { throw .mark(mark) }
        let length = lockstep_load_word(lengthPlace)
        guard let count = Int(exactly: length), count <= limit, count <= wordCount * 4 - Self.margin else {
            throw .length(length)
        }
        let start = offset(ofByte: 0)
        let first = min(count, wordCount * 4 - start)
        block.append(contentsOf: UnsafeRawBufferPointer(start: data + start, count: first))
        if count > first { block.append(contentsOf: UnsafeRawBufferPointer(start: data, count: count - first)) }
        lockstep_store_word(lengthPlace, 0)
        lockstep_store_word(markPlace, Self.usedMark)
        advance(by: count)
        lockstep_store_word(header + 4, UInt32(truncatingIfNeeded: position))
    }

    /// The length of the next chunk as claimed by the peer. It is not validated until the chunk is read.
    var claimedLength: Int { Int(lockstep_load_word(place(ofWord: position))) }

    /// Returns the address of the 4-byte word with this index in the data file. The index may wrap around the end once.
    private func place(ofWord number: Int) -> UnsafeMutableRawPointer {
        data + (number < wordCount ? number : number - wordCount) * 4
    }

    /// Converts an offset within the data of the current chunk (message) to an offset in the data file.
    private func offset(ofByte number: Int) -> Int {
        let offset = (position + 2) * 4 + number
        return offset < wordCount * 4 ? offset : offset - wordCount * 4
    }

    private func advance(by count: Int) {
        position += 2 + (count + 3) / 4
        if position >= wordCount { position -= wordCount }
    }

    // MARK: Writing

    /// Writes one chunk (message), which is the concatenation of `bytes` and `rest`. Returns false if the ring buffer
    /// has no room for it.
    package func write(_ bytes: [UInt8], _ rest: ArraySlice<UInt8> = []) throws(Damage) -> Bool {
        let count = bytes.count + rest.count
        let other = lockstep_load_word(header + 4)
        guard let reader = Int(exactly: other), reader < wordCount else { throw .position(other) }
        let free =
            if position > reader {
                reader - position + wordCount - 1
            } else if position < reader {
                reader - position - 1
            } else {
                wordCount
            }
        guard free * 4 >= count + Self.margin else { return false }
        let (lengthPlace, markPlace) = (place(ofWord: position), place(ofWord: position + 1))
        lockstep_store_word(lengthPlace, 0)
        lockstep_store_word(markPlace, Self.unfinishedMark)
        bytes.withUnsafeBytes { put($0, atByte: 0) }
        rest.withUnsafeBytes { put($0, atByte: bytes.count) }
        lockstep_store_word(lengthPlace, UInt32(truncatingIfNeeded: count))
        advance(by: count)
        lockstep_store_word(header, UInt32(truncatingIfNeeded: position))
        lockstep_store_word(markPlace, Self.mark)
        lockstep_semaphore_post(header + Self.semaphore)
        return true
    }

    /// Copies `source` into the chunk that is being written, starting `number` bytes into the chunk's data. The copy
    /// wraps around at the end of the ring buffer.
    private func put(_ source: UnsafeRawBufferPointer, atByte number: Int) {
        guard let bytes = source.baseAddress else { return }
        let start = offset(ofByte: number)
        let first = min(source.count, wordCount * 4 - start)
        memcpy(data + start, bytes, first)
        memcpy(data, bytes + first, source.count - first)
    }
}
