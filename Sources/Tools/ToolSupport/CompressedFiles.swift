internal import BZip2

/// The most that is decompressed, in bytes. It is below the limit for plain files, because decompressing is slow.
private let decompressedLimit = 64 << 20

/// Reads a whole file like `readFile`, and decompresses it if it is in bzip2 format, as scheduler inputs are.
package func readDecompressedFile(_ path: String) throws(CommandFailure) -> [UInt8] {
    let bytes = try readFile(path)
    guard isBZip2(bytes) else { return bytes }
    let tooLarge = CommandFailure(
        .dataError, "\(inputName(path)): larger than the limit of \(decompressedLimit >> 20) MiB for compressed data",
        advice: "To read it anyway, decompress it with bunzip2.")
    guard bytes.count <= decompressedLimit else { throw tooLarge }
    do { return try decompressBZip2(bytes, limit: decompressedLimit) } catch {
        if case .tooLong = error { throw tooLarge }
        throw CommandFailure(.dataError, "\(inputName(path)): \(error)")
    }
}
