internal import ResourceManager

/// Holds an unprivileged client's large messages, unparsed, until the resource manager has checked the user's ACLs.
struct LargeMessageGate {
    enum Verdict: Equatable {
        /// The message can be read now.
        case open
        /// The message is queued until the ACLs have been checked. The caller must send `ClientRequest.checkSize` with
        /// this size, and call `permit` if it is granted.
        case ask(bytes: Int)
        /// The message is queued behind an earlier one that is waiting for its ACL check.
        case held
    }

    /// The largest XML size, in bytes, that may currently be parsed without another ACL check.
    private var permitted = RequestLimits.smallRequest
    private(set) var heldBytes = 0
    private var held: [[UInt8]] = []
    private var asked = 0

    /// Decides whether a message may be parsed now, and queues it if not.
    ///
    /// - Parameter textSize: The size of its XML, including any earlier parts; see `IPCMessageReader.textSize(with:)`.
    mutating func handle(_ message: ArraySlice<UInt8>, textSize: Int) -> Verdict {
        if held.isEmpty, textSize <= permitted { return .open }
        held.append(Array(message))
        heldBytes += message.count
        guard held.count == 1 else { return .held }
        asked = textSize
        return .ask(bytes: textSize)
    }

    /// Records that the user's ACLs allow a message of the requested size.
    ///
    /// - Returns: The queued messages, in order. The caller must pass each to `handle` again.
    mutating func permit() -> [[UInt8]] {
        defer { (permitted, held, heldBytes) = (asked, [], 0) }
        return held
    }
}
