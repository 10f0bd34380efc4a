internal import Basics

/// Reassembles fragmented messages from the frames of each sender.
///
/// A sender can have two incomplete messages at once. After a membership change, it suspends its current application
/// message and sends synchronization messages, which may be fragmented too. So when a new message begins while an
/// earlier one is incomplete, there are two cases:
///
/// - If the membership changed in between, the earlier message is kept, because it will be continued later.
/// - Otherwise the earlier message can never be completed, and is dropped.
///
/// A fragment is also dropped if this node never received the beginning of its message.
///
/// - Source: The format is Corosync's. Corosync keeps two sets of buffers and selects one by its own state; Corosync
///   issue 660 describes how this lost messages.
struct MessageAssembler: Sendable, Equatable {
    private struct Unfinished: Sendable, Equatable {
        /// The fragments received so far, which are concatenated when the last one arrives.
        var parts: [ArraySlice<UInt8>]
        var byteCount: Int
        var fragment: UInt8
        /// The number of membership changes that the assembler had seen when the latest fragment of this message
        /// arrived. It shows whether the membership has changed since then.
        var configuration: UInt64
    }

    /// Each sender's incomplete messages, newest last. The dictionary is never iterated, because its order is not
    /// deterministic.
    private var unfinished: [NodeID: [Unfinished]] = [:]
    private var configuration: UInt64 = 0
    private var departed: [NodeID] = []

    /// Unpacks a frame from `sender`, and calls `emit` with the messages that are now complete, in order.
    ///
    /// If the frame completes a message that began in an earlier frame, that message is emitted in a call of its own.
    /// All other messages are emitted in one batch, which shares the frame's memory.
    mutating func receive(
        _ frame: ArraySlice<UInt8>, from sender: NodeID, order: ByteOrder, emit: (ByteStrings) -> Void
    ) throws(WireFailure) {
        let header = try PackedFrame(frame, order: order)
        var whole = ByteStrings(in: frame)
        var start = header.dataStart
        for (index, length) in header.lengths.enumerated() {
            let part = start..<start + length
            start += length
            let continues = index == 0 && header.continuation != 0
            let isCut = index == header.lengths.count - 1 && header.fragment != 0
            switch (continues, isCut) {
            case (false, false):
                if length == RestartableQueue.discardMarker.count,
                    frame[part].elementsEqual(RestartableQueue.discardMarker)
                {
                    unfinished[sender] = nil
                } else if length > 0 {
                    whole.append(part)
                }
            case (false, true): begin(kept(part, of: frame), from: sender, fragment: header.fragment)
            case (true, true):
                extend(sender, header.continuation, with: kept(part, of: frame), fragment: header.fragment)
            case (true, false):
                if let message = finish(sender, header.continuation, with: frame[part]) { emit(ByteStrings(message)) }
            }
        }
        if !whole.isEmpty { emit(whole) }
    }

    /// Returns a fragment for storage. A small fragment is copied, so that it does not keep the whole frame alive.
    private func kept(_ part: Range<Int>, of frame: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        part.count * 2 < frame.count ? Array(frame[part])[...] : frame[part]
    }

    /// Handles a membership change by dropping the incomplete messages of members that left.
    ///
    /// Totem reports each change in two steps: a transitional configuration, and then a regular one. The messages are
    /// dropped only in the second step, because the old ring's last frames are delivered between the two and may
    /// complete them.
    mutating func configurationChanged(_ change: RingConfiguration) {
        switch change.kind {
        case .transitional:
            departed = change.left
        case .regular:
            for node in departed { unfinished[node] = nil }
            departed = []
            configuration += 1
        }
    }

    private mutating func begin(_ part: ArraySlice<UInt8>, from sender: NodeID, fragment: UInt8) {
        let message = Unfinished(
            parts: [part], byteCount: part.count, fragment: fragment, configuration: configuration)
        var messages = unfinished[sender] ?? []
        if let last = messages.last, messages.count == 2 || last.configuration == configuration {
            messages.removeLast()
        }
        messages.append(message)
        unfinished[sender] = messages
    }

    private mutating func extend(
        _ sender: NodeID, _ continuation: UInt8, with part: ArraySlice<UInt8>, fragment: UInt8
    ) {
        guard let index = indexContinued(by: continuation, from: sender) else { return }
        unfinished[sender]?[index].parts.append(part)
        unfinished[sender]?[index].byteCount += part.count
        unfinished[sender]?[index].fragment = fragment
        unfinished[sender]?[index].configuration = configuration
    }

    /// Appends the last fragment and returns the complete message.
    private mutating func finish(
        _ sender: NodeID, _ continuation: UInt8, with part: ArraySlice<UInt8>
    ) -> [UInt8]? {
        guard let index = indexContinued(by: continuation, from: sender) else { return nil }
        guard let message = unfinished[sender]?.remove(at: index) else { return nil }
        if unfinished[sender]?.isEmpty == true { unfinished[sender] = nil }
        let byteCount = message.byteCount + part.count
        guard byteCount <= PackedRing.messageSizeLimit else { return nil }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount)
        for each in message.parts { bytes.append(contentsOf: each) }
        bytes.append(contentsOf: part)
        return bytes
    }

    /// Finds the incomplete message of `sender` that a new fragment belongs to, and returns its index in
    /// `unfinished[sender]`. This is the newest message whose latest fragment has the number `continuation`.
    ///
    /// Returns `nil` if there is no such message. If the message has exceeded the size limit, it is dropped and the
    /// result is also `nil`.
    private mutating func indexContinued(by continuation: UInt8, from sender: NodeID) -> Int? {
        guard let messages = unfinished[sender] else { return nil }
        guard let index = messages.lastIndex(where: { $0.fragment == continuation }) else { return nil }
        guard messages[index].byteCount <= PackedRing.messageSizeLimit else {
            unfinished[sender]?.remove(at: index)
            return nil
        }
        return index
    }
}
