internal import ClusterTypes
internal import XMLTree

/// The CIB that the worker has. Each side keeps one, so that only the first request carries the whole document.
struct WorkerCopy {
    private var document: XMLElement?

    /// The request after which the worker has this document.
    mutating func request(_ number: UInt64, for next: XMLElement, now: WallTime) -> WorkerFrame {
        var writer = ByteWriter()
        writer.write(now.seconds)
        writer.write(now.nanoseconds)
        writer.write(next, after: document)
        document = next
        return WorkerFrame(kind: .compute, number: number, content: writer.bytes)
    }

    /// What a request is about.
    ///
    /// - Throws: when the frame is no request, or cannot be read; there is no copy then.
    mutating func take(_ frame: WorkerFrame) throws(DecodingFailure) -> (document: XMLElement, now: WallTime) {
        let earlier = document.take()
        var reader = ByteReader(frame.content[...])
        guard frame.kind == .compute else { throw reader.failure("the request is not one for a schedule") }
        let now = WallTime(seconds: try reader.read(), nanoseconds: try reader.read())
        let next = try reader.readElement(after: earlier)
        document = next
        return (next, now)
    }
}
