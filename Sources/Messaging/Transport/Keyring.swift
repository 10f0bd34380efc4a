internal import Kronosnet
internal import PacketCryptography

/// The keys used to encrypt and decrypt packets: normally one, or two during a key change.
struct Keyring {
    private enum Staged {
        case nothing
        /// The new key (the associated value) is accepted for receiving but not yet used for sending. `nil` means that
        /// encryption is being turned off.
        case cipher(PacketCipher?)
        /// The new key is used for sending, and the old key (the associated value) is still accepted for receiving.
        case old(PacketCipher?)
    }

    /// The cipher for outgoing packets; `nil` if they are unencrypted.
    private(set) var active: PacketCipher?
    private var staged = Staged.nothing

    init(_ protection: TransportSettings.Protection?) throws(TransportFailure) { active = try Self.cipher(protection) }

    private static func cipher(_ protection: TransportSettings.Protection?) throws(TransportFailure) -> PacketCipher? {
        guard let protection else { return nil }
        do { return try PacketCipher(protection.choice, key: protection.key) } catch {
            throw TransportFailure(error.description)
        }
    }

    var cryptoOverhead: CryptoOverhead {
        guard let active else { return .plain }
        return CryptoOverhead(blockSize: active.blockSize, saltSize: active.saltSize, digestSize: active.digestSize)
    }

    // MARK: Changing

    /// Begins a key change. Packets encrypted with the new key in `protection` are accepted from now on, but this node
    /// still sends with the old key. If `protection` is `nil`, unencrypted packets are accepted instead.
    mutating func stage(_ protection: TransportSettings.Protection?) throws(TransportFailure) {
        staged = .cipher(try Self.cipher(protection))
    }

    mutating func change(phase: UInt32) {
        switch (phase, staged) {
        case (1, .cipher(let next)): (active, staged) = (next, .old(active))
        case (2, .old): staged = .nothing
        default: break  // This node's key did not change.
        }
    }

    // MARK: Packets

    /// Verifies and decrypts a packet, trying the active key first.
    ///
    /// - Returns: the plaintext, either in `buffer` or in place; `nil` if no known key matches.
    func open(
        _ packet: UnsafeRawBufferPointer, into buffer: UnsafeMutableRawBufferPointer
    ) -> UnsafeRawBufferPointer? {
        if let active, let length = active.open(packet, into: buffer) {
            return UnsafeRawBufferPointer(rebasing: buffer[..<length])
        }
        switch staged {
        case .nothing: return active == nil ? packet : nil
        case .cipher(let other), .old(let other):
            if let other, let length = other.open(packet, into: buffer) {
                return UnsafeRawBufferPointer(rebasing: buffer[..<length])
            }
            return active == nil || other == nil ? packet : nil
        }
    }
}
