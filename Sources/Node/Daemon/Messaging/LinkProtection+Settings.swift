internal import CorosyncConf
internal import ResourceManager
internal import Transport

extension LinkProtection {
    init(_ protection: TransportSettings.Protection?) {
        self = protection.map { $0.choice.cipher == .none ? .authenticated : .encrypted } ?? .unprotected
    }

    init(_ settings: NodeSettings) {
        if let transport = settings.transport {
            self.init(transport.protection)
            return
        }
        // Corosync uses a key only as far as its configuration asks for that.
        let crypto = settings.cluster.totem.crypto
        let isEncrypted = crypto.cipher.map { $0 != .none } ?? (crypto.isRequired == true)
        self = isEncrypted ? .encrypted : crypto.choice(hasKey: false) == nil ? .unprotected : .authenticated
    }
}
