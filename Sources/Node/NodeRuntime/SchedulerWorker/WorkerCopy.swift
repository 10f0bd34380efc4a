internal import ClusterTypes
internal import XMLTree

/// The CIB that the worker has. Each side keeps one, so that only the first request carries the whole document.
struct WorkerCopy {
    private var document: XMLElement?

    /// The request after which the worker has this document.
    mutating func request(_ number: UInt64, for next: XMLElement, now: WallTime) -> WorkerFrame {
        defer { document = next }
        var bytes: [UInt8] = []
        if let document {
            var writer = ByteWriter()
            writer.write(next, after: document)
            bytes = writer.bytes
        } else {
            next.write(to: &bytes, indentation: nil)
        }
        let content = ScheduleRequest(now: now, document: bytes).content
        return WorkerFrame(kind: document == nil ? .compute : .computeAgain, number: number, content: content)
    }

    /// What a request is about.
    ///
    /// - Throws: when the frame is no request, or cannot be read; there is no copy then.
    mutating func take(_ frame: WorkerFrame) throws -> (document: XMLElement, now: WallTime) {
        let earlier = document.take()
        guard [.compute, .computeAgain].contains(frame.kind), let request = ScheduleRequest(content: frame.content)
        else { throw DecodingFailure(message: "the request is not one for a schedule", offset: 0) }
        var reader = ByteReader(request.document[...])
        let next =
            frame.kind == .compute ? try XMLElement(parsing: request.document) : try reader.readElement(after: earlier)
        document = next
        return (next, request.now)
    }
}
