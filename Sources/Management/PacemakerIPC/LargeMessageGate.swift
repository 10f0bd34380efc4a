internal import ResourceManager

/// Holds an unprivileged client's large messages, unparsed, until the resource manager has checked the user's ACLs.
struct LargeMessageGate {
    enum Verdict: Equatable {
        /// The message can be read now.
        case open
        /// The message is held. Send `ClientRequest.checkSize` with this size, and call `permit` if it is granted.
        case ask(bytes: Int)
        /// The message is held behind an earlier one.
        case held
    }

    /// The maximum text size currently permitted, in bytes.
    private var permitted = RequestLimits.smallRequest
    private(set) var heldBytes = 0
    private var held: [[UInt8]] = []
    private var asked = 0

    /// - Parameter textSize: The total text size including this message; see `MessageReading.textSize(with:)`.
    mutating func take(_ message: ArraySlice<UInt8>, textSize: Int) -> Verdict {
        if held.isEmpty, textSize <= permitted { return .open }
        held.append(Array(message))
        heldBytes += message.count
        guard held.count == 1 else { return .held }
        asked = textSize
        return .ask(bytes: textSize)
    }

    /// - Returns: The held messages, in order. The caller must pass them to `take` again.
    mutating func permit() -> [[UInt8]] {
        defer { (permitted, held, heldBytes) = (asked, [], 0) }
        return held
    }
}
