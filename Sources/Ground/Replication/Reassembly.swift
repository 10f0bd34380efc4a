import Basics

/// Joins the fragments of the other members' messages. The group delivers each sender's fragments in order.
struct Reassembly: Sendable {
    private var partial: [GroupMember: [UInt8]] = [:]

    /// Adds a fragment to its sender's incomplete message.
    ///
    /// - Parameter limit: the maximum message size, in bytes.
    /// - Returns: the encoded message, if this fragment completes it.
    /// - Throws: `DecodingFailure` if the message is too large or the fragment does not continue the previous one.
    mutating func add(
        _ fragment: Frame.Fragment, from sender: GroupMember, limit: Int
    ) throws(DecodingFailure) -> ArraySlice<UInt8>? {
        var bytes = partial.removeValue(forKey: sender) ?? []
        guard fragment.messageSize <= limit else {
            throw DecodingFailure(
                message: "its size is \(fragment.messageSize) bytes, and the limit is \(limit)", offset: 0)
        }
        guard fragment.offset == bytes.count, bytes.count + fragment.bytes.count <= fragment.messageSize else {
            throw DecodingFailure(message: "a fragment is missing or out of sequence", offset: bytes.count)
        }
        if bytes.isEmpty, fragment.isLast { return fragment.bytes }
        bytes += fragment.bytes
        if fragment.isLast { return bytes[...] }
        partial[sender] = bytes
        return nil
    }
}
