/// Totem flow control. It limits how many messages this node sends each time that it has the token, so that all nodes
/// together send at most `window_size` messages per token rotation.
///
/// - Source: Amir et al. 1995, section 4.3; `fcc_calculate` and related functions in Corosync 3.
struct TokenFlowControl: Sendable, Equatable {
    private var windowSize: Int
    private var messagesPerToken: Int
    /// The number of messages that this node sent when it last had the token. The token counts the messages of one
    /// rotation, so this node subtracts this number from `Token.flowControlCount` when the token returns.
    private var sentCount = 0
    private var previousBacklog = 0
    private var backlog = 0

    init(windowSize: Int, messagesPerToken: Int) {
        (self.windowSize, self.messagesPerToken) = (1, 1)
        resize(windowSize: windowSize, messagesPerToken: messagesPerToken)
    }

    /// Applies the `window_size` and `max_messages` settings. `window_size` is capped at a quarter of the number of
    /// packets that a `ReceiveWindow` can hold.
    mutating func resize(windowSize: Int, messagesPerToken: Int) {
        self.windowSize = max(1, min(windowSize, WireLimits.windowSize / 4))
        self.messagesPerToken = max(1, messagesPerToken)
    }

    /// Resets the counts for a new ring.
    mutating func reset() { self = TokenFlowControl(windowSize: windowSize, messagesPerToken: messagesPerToken) }

    /// Returns how many messages this node may send now that it has the token, including retransmissions.
    ///
    /// - Parameter backlog: The number of messages queued on this node.
    /// - Parameter windowBase: The sequence number at which this node's `ReceiveWindow` starts. Nothing may be sent if
    ///   new messages could overflow that window.
    mutating func allowance(for token: Token, backlog: Int, windowBase: SequenceNumber) -> Int {
        self.backlog = backlog
        let window = max(0, windowSize - Int(token.flowControlCount))
        var allowed = min(messagesPerToken, window)
        let total = Int(token.backlog) + backlog - previousBacklog
        if total > 0 {
            let share = windowSize * previousBacklog / total
            if share > 0 { allowed = min(allowed, share) }
        }
        let reach = windowBase.advanced(by: WireLimits.windowSize - allowed - windowSize)
        return reach < token.sequence ? 0 : allowed
    }

    /// Updates the token's flow control count and backlog after this node has sent `sent` messages.
    mutating func account(sent: Int, in token: inout Token) {
        token.flowControlCount = Self.moved(token.flowControlCount, by: sent - sentCount)
        token.backlog = Self.moved(token.backlog, by: backlog - previousBacklog)
        sentCount = sent
        previousBacklog = backlog
    }

    private static func moved(_ value: UInt32, by change: Int) -> UInt32 { UInt32(clamping: Int(value) + change) }
}
