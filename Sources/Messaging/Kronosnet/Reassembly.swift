/// Reassembles the fragments of one node's packets.
///
/// A fragment that arrives in order is appended, and one that arrives early is stored until its turn, so no size or
/// offset is ever computed from values that the sender claims. At most 32 packets of 64 KiB are in progress per node;
/// the oldest is evicted to make room.
///
/// - Source: kronosnet 1.25 (KNET_DEFRAG_BUFFERS).
struct Reassembly {
    static let packetLimit = 32

    fileprivate struct Partial {
        let sequence: UInt16
        let count: Int
        var content: [UInt8] = []
        /// The one-based number of the next fragment to append.
        var next = 1
        var early: [(fragment: Int, content: [UInt8])] = []
        var length = 0
    }

    /// The packets in progress, oldest first.
    private var partials: [Partial] = []

    /// The number of packets in progress.
    var count: Int { partials.count }

    /// Adds one fragment. Returns the reassembled packet if this fragment completes it, and otherwise `nil`.
    ///
    /// A fragment is dropped if it is a duplicate, contradicts earlier fragments, or would make the packet too large.
    mutating func accept(_ header: DataHeader, _ content: UnsafeRawBufferPointer) -> [UInt8]? {
        guard header.fragment >= 1, header.fragment <= header.fragmentCount, !content.isEmpty else { return nil }
        let index = place(of: header, expecting: content.count)
        guard partials[index].count == header.fragmentCount else { return nil }
        guard partials[index].length + content.count <= WireFormat.contentLimit else {
            partials.remove(at: index)
            return nil
        }
        if header.fragment == partials[index].next {
            partials[index].content.append(contentsOf: content)
            partials[index].length += content.count
            partials[index].next += 1
            partials[index].appendEarly()
        } else if header.fragment > partials[index].next,
            !partials[index].early.contains(where: { $0.fragment == header.fragment })
        {
            partials[index].early.append((header.fragment, Array(content)))
            partials[index].length += content.count
        }
        return partials[index].next > header.fragmentCount ? partials.remove(at: index).content : nil
    }

    /// Returns whether the packet with this sequence number is partly reassembled.
    func isInProgress(_ sequence: UInt16) -> Bool { partials.contains { $0.sequence == sequence } }

    /// Discards a partial packet because a different first fragment has arrived with the same sequence number.
    mutating func restart(_ sequence: UInt16) { partials.removeAll { $0.sequence == sequence && $0.next > 1 } }

    mutating func forget() { partials.removeAll() }

    private mutating func place(of header: DataHeader, expecting length: Int) -> Int {
        // Search from the end, because it is almost always the newest packet.
        if let index = partials.lastIndex(where: { $0.sequence == header.sequence }) { return index }
        if partials.count == Self.packetLimit { partials.removeFirst() }
        var partial = Partial(sequence: header.sequence, count: header.fragmentCount)
        partial.content.reserveCapacity(min(WireFormat.contentLimit, header.fragmentCount * length))
        partials.append(partial)
        return partials.count - 1
    }
}

extension Reassembly.Partial {
    fileprivate mutating func appendEarly() {
        while let index = early.firstIndex(where: { $0.fragment == next }) {
            content.append(contentsOf: early.remove(at: index).content)
            next += 1
        }
    }
}
