internal import ResourceManager

/// Holds back the large messages of an unprivileged program, unread, until the resource manager has checked the user's access rules.
struct MessageGate {
    enum Verdict: Equatable {
        /// Read the message now.
        case open
        /// It is held. Ask `ClientRequest.checkSize` with this size, and call `permit` if that is granted.
        case ask(bytes: Int)
        /// It is held behind another.
        case held
    }

    /// The longest text that may be read, in bytes.
    private var permitted = RequestLimits.smallRequest
    private(set) var heldBytes = 0
    private var held: [[UInt8]] = []
    private var asked = 0

    /// - Parameter textSize: how long the text will be with this message: see `MessageReading.textSize(with:)`.
    mutating func take(_ message: ArraySlice<UInt8>, textSize: Int) -> Verdict {
        if held.isEmpty, textSize <= permitted { return .open }
        held.append(Array(message))
        heldBytes += message.count
        guard held.count == 1 else { return .held }
        asked = textSize
        return .ask(bytes: textSize)
    }

    /// - Returns: the messages that were held, in order, to be taken again.
    mutating func permit() -> [[UInt8]] {
        defer { (permitted, held, heldBytes) = (asked, [], 0) }
        return held
    }
}
