internal import Basics
internal import ToolSupport
internal import XMLTree

/// The token that lets a host join: the address to contact, and a secret that proves the invitation.
///
/// Users sometimes type it by hand, so its alphabet has no similar-looking characters. A final check character
/// distinguishes a typo from an expired token.
struct InvitationToken: Sendable, Equatable {
    /// The port on which a node waits for joining hosts, unless it is in use.
    static let standardPort: UInt16 = 7632
    /// The number of characters in a secret. At 5 bits each, they hold 120 random bits.
    static let secretLength = 24
    private static let groupLength = 5
    private static let letters = Array("0123456789abcdefghjkmnpqrstvwxyz")
    /// Maps commonly confused characters to the ones in the alphabet.
    private static let lookalikes: [Character: Character] = ["o": "0", "i": "1", "l": "1"]

    var secret: String
    /// An IP address or host name.
    var host: String
    var port = standardPort
}

extension InvitationToken {
    /// Returns a secret with one character for each byte of `random`.
    static func secret(from random: [UInt8]) -> String { String(random.map { letters[Int($0 % 32)] }) }

    /// Returns the name that identifies an invitation in logs and, unencrypted, in the TLS handshake. It is a short
    /// digest, so it contains no part of the secret.
    static func name(of secret: String) -> String { String(md5Digest(of: Array(secret.utf8)).prefix(8)) }

    /// The token as it is passed to `crm cluster join`.
    var text: String {
        let letters = Array(secret + (Self.checkCharacter(of: secret).map(String.init) ?? ""))
        let groups = stride(from: 0, to: letters.count, by: Self.groupLength).map {
            String(letters[$0..<min($0 + Self.groupLength, letters.count)])
        }
        let place = host.contains(":") ? "[\(host)]" : host
        return groups.joined(separator: "-") + "@" + place + ":\(port)"
    }

    /// Parses a token of the form `SECRET@ADDRESS[:PORT]`.
    ///
    /// - Throws: `.usage` with the reason why the token is invalid. It does not repeat the token, which may be nearly right.
    init(reading pasted: String) throws(CommandFailure) {
        let text = trimmed(pasted)
        func wrong(_ reason: String) -> CommandFailure {
            .usage(
                "this is not a valid invitation token: \(reason)",
                advice: "Copy the entire command that \"crm cluster invite\" prints on a cluster node.")
        }
        if let quote = text.unicodeScalars.first(where: { $0.isCurlyQuote || $0 == "\"" || $0 == "'" }) {
            throw wrong("it contains \(quote.lookalikeName ?? "a quote")")
        }
        guard let at = text.firstIndex(of: "@") else { throw wrong("expected SECRET@ADDRESS") }
        let typed = text[..<at].lowercased().unicodeScalars.filter { $0 != "-" && !$0.isTypographicDash && !$0.isBlank }
            .map { Self.lookalikes[Character($0)] ?? Character($0) }
        guard typed.count == Self.secretLength + 1 else {
            throw wrong("the secret has \(typed.count) characters instead of \(Self.secretLength + 1)")
        }
        secret = String(typed.dropLast())
        guard let letter = Self.checkCharacter(of: secret), letter == typed.last else {
            throw wrong("it contains a mistyped character")
        }
        let place = text[text.index(after: at)...]
        if place.hasPrefix("["), let end = place.firstIndex(of: "]") {
            host = String(place[place.index(after: place.startIndex)..<end])
            port = try Self.port(place[place.index(after: end)...], wrong)
        } else {
            host = String(place.prefix { $0 != ":" })
            port = try Self.port(place.dropFirst(host.count), wrong)
        }
        guard !host.isEmpty else { throw wrong("the address is missing") }
    }

    private static func port(
        _ text: Substring, _ wrong: (String) -> CommandFailure
    ) throws(CommandFailure) -> UInt16 {
        if text.isEmpty { return standardPort }
        guard text.first == ":", let port = UInt16(text.dropFirst()), port > 0 else {
            throw wrong("what follows the address is not a valid port")
        }
        return port
    }

    /// Returns a check character that detects any single wrong character or swapped adjacent pair, or `nil` if the
    /// secret has an invalid character.
    ///
    /// The secret and its check character are the coefficients of a polynomial over GF(32) that evaluates to 0 at x =
    /// 2.
    private static func checkCharacter(of secret: String) -> Character? {
        var sum = 0
        for letter in secret {
            guard let value = letters.firstIndex(of: letter) else { return nil }
            sum = (sum ^ value) << 1
            if sum >= letters.count { sum ^= 0b100101 }
        }
        return letters[sum]
    }
}
