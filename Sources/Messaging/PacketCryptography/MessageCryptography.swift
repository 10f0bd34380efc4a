internal import COpenSSL
package import Replication

/// Returns the algorithms with a new secret seed.
package func newMessageCryptography() -> any GroupCryptography { MessageCryptography() }

/// The algorithms for messages among hosts that share no key beforehand: X25519, SHA-256 and AES-256-GCM.
///
/// Each function returns `nil` if its input is invalid, or libcrypto does not offer the algorithm.
///
/// - Source: RFC 7748; SP 800-56C, one-step key derivation; SP 800-38D.
private struct MessageCryptography: GroupCryptography {
    private static let keySize = 32
    private static let tagSize = 16

    private let seed: [UInt8]

    init() { seed = (0..<Self.keySize).map { _ in UInt8.random(in: .min ... .max) } }

    func secretKey(_ number: UInt64) -> [UInt8]? { Self.derive(from: seed + Self.bytes(of: number)) }

    func publicKey(of secret: [UInt8]) -> [UInt8]? {
        guard let own = EVP_PKEY_new_raw_private_key(NID_X25519, nil, secret, secret.count) else { return nil }
        defer { EVP_PKEY_free(own) }
        var (key, count) = ([UInt8](repeating: 0, count: Self.keySize), Self.keySize)
        return EVP_PKEY_get_raw_public_key(own, &key, &count) == 1 ? key : nil
    }

    func sharedKey(_ secret: [UInt8], peer: [UInt8], context: [UInt8]) -> [UInt8]? {
        let own = EVP_PKEY_new_raw_private_key(NID_X25519, nil, secret, secret.count)
        let other = EVP_PKEY_new_raw_public_key(NID_X25519, nil, peer, peer.count)
        defer { for key in [own, other] { EVP_PKEY_free(key) } }
        guard own != nil, other != nil, let exchange = EVP_PKEY_CTX_new(own, nil) else { return nil }
        defer { EVP_PKEY_CTX_free(exchange) }
        var (shared, count) = ([UInt8](repeating: 0, count: Self.keySize), Self.keySize)
        guard EVP_PKEY_derive_init(exchange) == 1, EVP_PKEY_derive_set_peer(exchange, other) == 1,
            EVP_PKEY_derive(exchange, &shared, &count) == 1
        else { return nil }
        return Self.derive(from: shared + context)
    }

    func seal(_ bytes: [UInt8], key: [UInt8], number: UInt64) -> [UInt8]? {
        var tag = [UInt8](repeating: 0, count: Self.tagSize)
        guard var sealed = Self.transform(bytes[...], key: key, number: number, tag: &tag, encrypts: true) else {
            return nil
        }
        sealed += tag
        return sealed
    }

    func open(_ bytes: ArraySlice<UInt8>, key: [UInt8], number: UInt64) -> [UInt8]? {
        var tag = Array(bytes.suffix(Self.tagSize))
        guard tag.count == Self.tagSize else { return nil }
        return Self.transform(bytes.dropLast(Self.tagSize), key: key, number: number, tag: &tag, encrypts: false)
    }

    private static func transform(
        _ input: ArraySlice<UInt8>, key: [UInt8], number: UInt64, tag: inout [UInt8], encrypts: Bool
    ) -> [UInt8]? {
        guard key.count == keySize, let length = Int32(exactly: input.count), let context = EVP_CIPHER_CTX_new() else {
            return nil
        }
        defer { EVP_CIPHER_CTX_free(context) }
        let nonce: [UInt8] = [0, 0, 0, 0] + bytes(of: number)
        // The spare bytes let the tag be appended without a copy.
        var (output, count) = ([UInt8](repeating: 0, count: input.count + tagSize), Int32(0))
        guard EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nil, key, nonce, encrypts ? 1 : 0) == 1,
            input.withUnsafeBufferPointer({ EVP_CipherUpdate(context, &output, &count, $0.baseAddress, length) }) == 1,
            encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, Int32(tagSize), &tag) == 1,
            EVP_CipherFinal_ex(context, &output, &count) == 1,
            !encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, Int32(tagSize), &tag) == 1
        else { return nil }
        output.removeLast(tagSize)
        return output
    }

    private static func derive(from material: [UInt8]) -> [UInt8]? {
        let input: [UInt8] = [0, 0, 0, 1] + material
        var key = [UInt8](repeating: 0, count: keySize)
        return EVP_Digest(input, input.count, &key, nil, EVP_sha256(), nil) == 1 ? key : nil
    }

    private static func bytes(of number: UInt64) -> [UInt8] { withUnsafeBytes(of: number.littleEndian) { Array($0) } }
}
