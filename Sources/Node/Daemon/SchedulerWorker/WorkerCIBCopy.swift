internal import Basics
internal import XMLTree

/// The CIB that the scheduler worker process last received. The daemon and the worker each keep this copy, so only the
/// first request contains the whole CIB, and later requests contain a diff.
struct WorkerCIBCopy {
    private var document: XMLElement?

    /// Builds the request for a scheduler run on the CIB `next` at the time `now`. The request contains only the diff
    /// against the previous CIB. `number` identifies the request.
    mutating func request(_ number: UInt64, for next: XMLElement, now: WallTime) -> WorkerFrame {
        var writer = ByteWriter()
        writer.write(now.seconds)
        writer.write(now.nanoseconds)
        writer.write(next, after: document)
        document = next
        return WorkerFrame(kind: .compute, number: number, content: writer.bytes)
    }

    /// Decodes a scheduler request in the worker process, and applies its diff to the stored copy of the CIB. Returns
    /// the updated CIB, and the time that the scheduler must use as the current time.
    ///
    /// - Throws: if the frame is not a request or is malformed. The stored copy is then discarded.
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
