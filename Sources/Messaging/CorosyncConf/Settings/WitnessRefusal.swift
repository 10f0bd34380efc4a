/// A node's reason for not using a witness, if the setup can do something about it.
///
/// The witness's protocol carries a refusal only as text. These phrases are thus part of it, and must not be reworded.
package enum WitnessRefusal: Equatable, CustomStringConvertible {
    case unreachable
    case needsWatchdogTimeout(seconds: Int)

    private static let timeoutPhrase = "it needs a watchdog_timeout of "

    package var description: String {
        switch self {
        case .unreachable: "cannot reach the witness"
        case .needsWatchdogTimeout(let seconds): Self.timeoutPhrase + String(seconds)
        }
    }

    /// Decodes the answers of one or more nodes. The longest timeout takes precedence.
    package init?(answers: String) {
        let timeouts = answers.split(separator: Self.timeoutPhrase).dropFirst()
        if let seconds = timeouts.compactMap({ Int($0.prefix(while: \.isNumber)) }).max() {
            self = .needsWatchdogTimeout(seconds: seconds)
        } else if answers.contains(Self.unreachable.description) {
            self = .unreachable
        } else {
            return nil
        }
    }
}
