internal import ClusterTypes
internal import XMLTree

/// The worker's copy of the CIB. Both sides track it, so that only the first request carries the whole CIB.
struct WorkerCIBCopy {
    private var document: XMLElement?

    /// Builds the request that updates the worker's copy to `next`.
    mutating func request(_ number: UInt64, for next: XMLElement, now: WallTime) -> WorkerFrame {
        var writer = ByteWriter()
        writer.write(now.seconds)
        writer.write(now.nanoseconds)
        writer.write(next, after: document)
        document = next
        return WorkerFrame(kind: .compute, number: number, content: writer.bytes)
    }

    /// Applies a request, and returns the resulting CIB and the time to schedule for.
    ///
    /// - Throws: if the frame is not a request or is malformed. The copy is then discarded.
    mutating func take(_ frame: WorkerFrame) throws(DecodingFailure) -> (document: XMLElement, now: WallTime) {
        let earlier = document.take()
        var reader = ByteReader(frame.content[...])
        guard frame.kind == .compute else { throw reader.failure("expected a scheduler request") }
        let now = WallTime(seconds: try reader.read(), nanoseconds: try reader.read())
        let next = try reader.readElement(after: earlier)
        document = next
        return (next, now)
    }
}
