internal import Basics

/// Packs outgoing messages into frames. Small messages share a frame, and large ones are fragmented.
///
/// Application messages and synchronization messages each have their own packer, so that a frame never contains both
/// kinds (see `PackedRing.Lane`).
///
/// - Source: The comment at the top of Corosync's totempg.c describes the format. Corosync has one packer for both
///   kinds.
struct MessagePacker: Sendable, Equatable {
    /// A complete frame, without the Totem message header.
    struct Frame: Sendable, Equatable {
        var fragment: UInt8
        var continuation: UInt8
        var lengths: [UInt16]
        /// The concatenated messages.
        var content: ScatterGatherList
        var guarantee: Guarantee
    }

    private let limit: Int
    private var lengths: [UInt16] = []
    private var content = ScatterGatherList()
    private var guarantee = Guarantee.agreed
    /// If the frame that is being filled starts with the continuation of a fragmented message, the number of that
    /// message's previous fragment. Otherwise 0.
    private var continuation: UInt8 = 0
    private var lastFragment: UInt8 = 0

    /// Creates an empty packer.
    ///
    /// - Parameter payloadLimit: The maximum frame size in bytes, including the packing header and lengths; at least
    ///   100.
    init(payloadLimit: Int) {
        // Message lengths and the message count are 16-bit fields.
        limit = min(max(100, payloadLimit) - PackedFrame.fixedSize, 65535)
    }

    var hasPartial: Bool { !lengths.isEmpty }
    var waitingByteCount: Int { content.count }

    /// Adds messages and emits every frame that becomes full. Messages above the size limit are skipped.
    mutating func add(_ run: MessageBatch, _ guarantee: Guarantee, emit: (Frame) -> Void) {
        var blocks: (heads: Int, payloads: Int)?
        for index in 0..<run.count {
            let size = run.size(index)
            if size > PackedRing.messageSizeLimit { continue }
            var offset = 0
            while offset < size {
                let room = limit - waitingByteCount - PackedFrame.lengthSize * (lengths.count + 1)
                guard room > 0 else {
                    if let frame = takePartial(endingIn: 0) { emit(frame) }
                    blocks = nil
                    continue
                }
                let part = offset..<offset + min(room, size - offset)
                let known = blocks ?? (content.add(run.heads[...]), content.add(run.payloads.block))
                blocks = known
                append(part, ofMessage: index, in: run, known)
                lengths.append(UInt16(part.count))
                if guarantee == .safe { self.guarantee = .safe }
                offset = part.upperBound
                if offset < size {
                    lastFragment = lastFragment == .max ? 1 : lastFragment + 1
                    if let frame = takePartial(endingIn: lastFragment) { emit(frame) }
                    blocks = nil
                }
            }
        }
    }

    /// Appends a byte range of one message to the frame. The range may cover its header, its payload, or both.
    private mutating func append(
        _ part: Range<Int>, ofMessage index: Int, in run: MessageBatch, _ blocks: (heads: Int, payloads: Int)
    ) {
        let head = part.clamped(to: 0..<run.headSize)
        if !head.isEmpty {
            let start = index * run.headSize
            content.append(start + head.lowerBound..<start + head.upperBound, ofBlock: blocks.heads)
        }
        let payload = part.clamped(to: run.headSize..<run.size(index))
        if !payload.isEmpty {
            let start = run.payloads.ranges[index].lowerBound - run.headSize
            content.append(start + payload.lowerBound..<start + payload.upperBound, ofBlock: blocks.payloads)
        }
    }

    /// Removes and returns the partly filled frame; `nil` if it is empty.
    mutating func flush() -> Frame? { takePartial(endingIn: 0) }

    private mutating func takePartial(endingIn fragment: UInt8) -> Frame? {
        guard hasPartial else { return nil }
        let frame = Frame(
            fragment: fragment, continuation: continuation, lengths: lengths, content: content, guarantee: guarantee)
        lengths = []
        content = ScatterGatherList()
        guarantee = .agreed
        continuation = fragment
        return frame
    }
}
