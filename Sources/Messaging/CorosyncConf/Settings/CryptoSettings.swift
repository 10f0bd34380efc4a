/// How packets are authenticated and encrypted: `secauth`, `crypto_*`, `key` and `keyfile` of corosync.conf(5).
package struct CryptoSettings: Sendable, Equatable {
    package enum Cipher: String, Sendable, CaseIterable { case none, aes256, aes192, aes128 }
    package enum Hash: String, Sendable, CaseIterable { case none, md5, sha1, sha256, sha384, sha512 }
    package enum Model: String, Sendable, CaseIterable { case nss, openssl }

    /// Whether corosync.conf turns encryption and authentication on or off with `secauth`; `nil` if it does not set
    /// `secauth`.
    package var isRequired: Bool?
    package var cipher: Cipher?
    package var hash: Hash?
    package var model: Model?
    /// The shared key, if corosync.conf contains it inline (`key`) instead of naming a key file.
    package var key: String?
    /// The path of the key file; defaults to the node's `authkey`.
    package var keyFile: String?

    package init() {}

    /// Whether the file enables encryption or authentication, regardless of whether a key exists.
    var isRequested: Bool {
        (isRequired ?? false) || cipher.map { $0 != .none } ?? false || hash.map { $0 != .none } ?? false
    }

    /// The cipher, hash and crypto library in effect, after defaults have been applied.
    package struct Choice: Sendable, Equatable {
        /// The crypto library; `nil` lets the transport choose. All libraries produce the same packets, so nodes need
        /// not use the same one.
        package var model: Model?
        package var cipher: Cipher
        package var hash: Hash
    }

    /// Returns the algorithms to use, or `nil` if packets are neither encrypted nor authenticated.
    ///
    /// Lockstep encrypts whenever a key exists, unless the file sets `secauth: off` or `crypto_hash: none`.
    /// (Corosync does not encrypt by default.) The default algorithms are AES-256 and SHA-256, as with `secauth: on`.
    package func choice(hasKey: Bool) -> Choice? {
        let isOn = isRequired ?? (hasKey || isRequested)
        let cipher = cipher ?? (isOn && hash != Hash.none ? .aes256 : .none)
        let hash = hash ?? (isOn ? .sha256 : .none)
        if cipher == .none && hash == .none { return nil }
        return Choice(model: model, cipher: cipher, hash: hash)
    }
}

extension CryptoSettings.Cipher {
    /// Parses a cipher name as Corosync (`aes256`) or kronosnet (`aes-256-cbc`) spells it.
    init?(name: String) {
        let aliases: [String: Self] = ["aes-128-cbc": .aes128, "aes-192-cbc": .aes192, "aes-256-cbc": .aes256]
        guard let cipher = aliases[name] ?? Self(rawValue: name) else { return nil }
        self = cipher
    }
}
