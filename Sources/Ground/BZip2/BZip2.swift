internal import CBZip2

/// An error while decompressing.
package enum BZip2Failure: Error, Sendable, Equatable, CustomStringConvertible {
    case notCompressed
    case damaged
    case truncated
    /// The decompressed data would exceed the size limit, given in bytes.
    case tooLong(Int)
    case noMemory

    package var description: String {
        switch self {
        case .notCompressed: "not in bzip2 format"
        case .damaged: "the compressed data is damaged"
        case .truncated: "the compressed data is truncated"
        case .tooLong(let limit): "more than the limit of \(limit) bytes when decompressed"
        case .noMemory: "not enough memory to decompress the data"
        }
    }
}

/// Returns whether the data starts with the bzip2 signature.
package func isBZip2(_ data: [UInt8]) -> Bool { data.starts(with: [0x42, 0x5A, 0x68]) }

/// Decompresses one bzip2 stream and ignores any data after it.
///
/// - Parameter limit: the maximum output size in bytes, so that a small input cannot exhaust memory.
package func decompressBZip2(_ data: [UInt8], limit: Int) throws(BZip2Failure) -> [UInt8] {
    guard isBZip2(data) else { throw .notCompressed }
    guard let length = UInt32(exactly: data.count) else { throw .tooLong(limit) }
    var input = data
    let outcome = input.withUnsafeMutableBytes { bytes in
        Result { () throws(BZip2Failure) in
            try decompress(bytes.assumingMemoryBound(to: CChar.self).baseAddress, length, limit)
        }
    }
    return try outcome.get()
}

/// Compresses data into one bzip2 stream.
///
/// - Parameter limit: the maximum output size in bytes.
/// - Returns: `nil` if the output would be larger, or if memory runs out.
package func compressBZip2(_ data: [UInt8], limit: Int) -> [UInt8]? {
    guard let count = UInt32(exactly: data.count), var length = UInt32(exactly: limit), limit > 0 else { return nil }
    var input = data
    var isDone = false
    let result = [UInt8](unsafeUninitializedCapacity: limit) { output, initialized in
        isDone = input.withUnsafeMutableBytes { bytes in
            // Uses 400 kB blocks. Larger blocks are slower and save little space.
            BZ2_bzBuffToBuffCompress(
                UnsafeMutableRawPointer(output.baseAddress)?.assumingMemoryBound(to: CChar.self), &length,
                bytes.assumingMemoryBound(to: CChar.self).baseAddress, count, 4, 0, 0) == BZ_OK
        }
        initialized = isDone ? Int(length) : 0
    }
    return isDone ? result : nil
}

private func decompress(
    _ start: UnsafeMutablePointer<CChar>?, _ length: UInt32, _ limit: Int
) throws(BZip2Failure) -> [UInt8] {
    var stream = bz_stream()
    guard BZ2_bzDecompressInit(&stream, 0, 0) == BZ_OK else { throw .noMemory }
    defer { BZ2_bzDecompressEnd(&stream) }
    stream.next_in = start
    stream.avail_in = length
    var result: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while true {
        let (code, count) = buffer.withUnsafeMutableBytes { space in
            stream.next_out = space.assumingMemoryBound(to: CChar.self).baseAddress
            stream.avail_out = UInt32(truncatingIfNeeded: space.count)
            let code = BZ2_bzDecompress(&stream)
            return (code, space.count - Int(stream.avail_out))
        }
        guard count <= limit - result.count else { throw .tooLong(limit) }
        result += buffer[..<count]
        switch code {
        case BZ_STREAM_END: return result
        case BZ_OK: if count == 0, stream.avail_in == 0 { throw .truncated }
        case BZ_MEM_ERROR: throw .noMemory
        default: throw .damaged
        }
    }
}
