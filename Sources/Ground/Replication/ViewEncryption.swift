import Basics

/// The algorithms with which a ``GroupChannel`` encrypts its messages. Each result depends only on the arguments and on a
/// secret seed. `nil` means that an input is invalid.
package protocol GroupCryptography: Sendable {
    /// Returns a key of 32 bytes that no other member can compute, and that says nothing about those with other numbers.
    func secretKey(_ number: UInt64) -> [UInt8]?
    /// Returns the 32 bytes that the owner of a secret key may publish.
    func publicKey(of secret: [UInt8]) -> [UInt8]?
    /// Returns the key that the owner of `peer` gets from its own secret key, this one's public key and the same context.
    func sharedKey(_ secret: [UInt8], peer: [UInt8], context: [UInt8]) -> [UInt8]?
    /// Encrypts bytes, and appends 16 that authenticate them. A key must never be used with the same number twice.
    func seal(_ bytes: [UInt8], key: [UInt8], number: UInt64) -> [UInt8]?
    func open(_ bytes: ArraySlice<UInt8>, key: [UInt8], number: UInt64) -> [UInt8]?
}

/// Encrypts the messages of one view, so that only its members can read them, even if the cluster has no key.
///
/// Each member publishes a new public key in its ``Greeting``, and has a message key of its own. Its first message begins
/// with a copy of that key for each other member, so the encryption needs no further round of messages.
///
/// - Source: docs/development/protocol.md, "Encryption".
struct ViewEncryption: Sendable {
    static let keySize = 32
    private static let tagSize = 16

    let publicKey: [UInt8]
    private let cryptography: any GroupCryptography
    private let member: GroupMember
    private let secret: [UInt8]
    private let messageKey: [UInt8]
    private var sentCount: UInt64 = 0
    /// In ascending order of member. It stays empty unless all members have published a key.
    private var publicKeys: [(member: GroupMember, key: [UInt8])] = []
    private var senders: [GroupMember: (key: [UInt8], count: UInt64)] = [:]

    /// - Parameter viewCount: How many views this member has installed before.
    init?(_ cryptography: any GroupCryptography, of member: GroupMember, viewCount: UInt64) {
        guard let secret = cryptography.secretKey(2 * viewCount), let publicKey = cryptography.publicKey(of: secret),
            let messageKey = cryptography.secretKey(2 * viewCount + 1)
        else { return nil }
        self.cryptography = cryptography
        self.member = member
        self.secret = secret
        self.publicKey = publicKey
        self.messageKey = messageKey
    }

    var isActive: Bool { !publicKeys.isEmpty }

    /// The most that the encryption adds to a message, in bytes.
    var overhead: Int { publicKeys.count * (Self.keySize + Self.tagSize) }

    mutating func begin(_ greetings: [(member: GroupMember, report: Greeting)]) {
        let keys = greetings.compactMap { member, greeting in greeting.publicKey.map { (member: member, key: $0) } }
        if keys.count == greetings.count { publicKeys = keys }
    }

    /// The result must be sent, because the receivers count the messages too.
    mutating func seal(_ message: [UInt8]) -> [UInt8]? {
        var copies: [UInt8] = []
        for (receiver, key) in publicKeys where sentCount == 0 && receiver != member {
            guard let shared = cryptography.sharedKey(secret, peer: key, context: publicKey + key),
                let copy = cryptography.seal(messageKey, key: shared, number: 0)
            else { return nil }
            copies += copy
        }
        guard let sealed = cryptography.seal(message, key: messageKey, number: sentCount) else { return nil }
        sentCount += 1
        return copies.isEmpty ? sealed : copies + sealed
    }

    mutating func open(_ bytes: ArraySlice<UInt8>, from sender: GroupMember) throws(DecodingFailure) -> [UInt8] {
        var rest = bytes
        guard let (key, count) = senders[sender] ?? takeKey(of: sender, from: &rest).map({ (key: $0, count: 0) }),
            let message = cryptography.open(rest, key: key, number: count)
        else { throw DecodingFailure(message: "it cannot be decrypted", offset: 0) }
        senders[sender] = (key, count + 1)
        return message
    }

    private func takeKey(of sender: GroupMember, from bytes: inout ArraySlice<UInt8>) -> [UInt8]? {
        let (receivers, size) = (publicKeys.map(\.member).filter { $0 != sender }, Self.keySize + Self.tagSize)
        guard let peer = publicKeys.first(where: { $0.member == sender })?.key,
            let position = receivers.firstIndex(of: member),
            let shared = cryptography.sharedKey(secret, peer: peer, context: peer + publicKey)
        else { return nil }
        let copy = bytes.dropFirst(position * size).prefix(size)
        bytes = bytes.dropFirst(receivers.count * size)
        return cryptography.open(copy, key: shared, number: 0)
    }
}
