internal import Basics
internal import CKronosnet
internal import CorosyncConf
internal import Glibc

/// Owns a libknet handle and makes all the calls that configure it, in the same order as Corosync.
///
/// To be able to join a ring with Corosync nodes, it follows Corosync's conventions: it uses channel 0, the node ID is
/// the knet host ID, and the key file's contents are the private key.
///
/// - Source: libknet.h, and Corosync's use of it.
final class KronosnetHandle {
    let handle: knet_handle_t
    /// The non-blocking socket through which packets are exchanged with libknet.
    private(set) var dataDescriptor: Int32 = 0
    private let log: KronosnetLog
    /// The number (1 or 2) of the libknet key slot that is used for sending; `nil` if encryption is off.
    private var activeKeys: UInt8?
    /// The target of the key change in progress: the other libknet key slot, or no encryption. It is `nil` if no change
    /// is in progress.
    private var stagedKeys: StagedKeys?

    enum StagedKeys: Equatable { case none, configuration(UInt8) }

    init(node: knet_node_id_t, log: KronosnetLog) throws(TransportFailure) {
        self.log = log
        // Large socket buffers require CAP_NET_ADMIN. Without it, libknet uses the largest size that the system allows.
        let level = UInt8(KNET_LOG_DEBUG)
        let privileged =
            geteuid() == 0 ? knet_handle_new_ex(node, log.writeEnd, level, UInt64(KNET_HANDLE_FLAG_PRIVILEGED)) : nil
        guard let handle = privileged ?? knet_handle_new_ex(node, log.writeEnd, level, 0) else {
            throw .latest("knet_handle_new failed for node \(node)")
        }
        self.handle = handle
        PageDeduplication.share(in: UnsafeMutableRawPointer(handle))
    }

    deinit { close() }

    // MARK: Handle settings

    func configure(_ settings: TransportSettings) throws(TransportFailure) {
        let level = UInt8(settings.isVerbose ? KNET_LOG_DEBUG : KNET_LOG_INFO)
        for subsystem in 0..<UInt8(KNET_MAX_SUBSYSTEMS) { _ = knet_log_set_loglevel(handle, subsystem, level) }
        try check(
            knet_handle_enable_access_lists(handle, settings.blocksUnlistedAddresses ? 1 : 0), "set access lists")
        let interval = UInt32(clamping: max(1, settings.pathMTUInterval.milliseconds / 1000))
        try check(knet_handle_pmtud_setfreq(handle, interval), "set the path MTU discovery interval")
        try check(knet_handle_pmtud_set(handle, UInt32(clamping: settings.mtu)), "set the MTU to \(settings.mtu)")
        try check(knet_handle_enable_filter(handle, nil, DestinationFilter.callback), "set the destination filter")
    }

    /// Registers the callbacks, which run on libknet's threads.
    func notify(_ relay: CallbackRelay) throws(TransportFailure) {
        let context = Unmanaged.passUnretained(relay).toOpaque()
        try check(knet_handle_enable_sock_notify(handle, context, CallbackRelay.socketFailed), "report socket errors")
        try check(
            knet_host_enable_status_change_notify(handle, context, CallbackRelay.hostChanged), "report node status")
        try check(knet_handle_enable_pmtud_notify(handle, context, CallbackRelay.mtuChanged), "report MTU changes")
    }

    func openDataDescriptor() throws(TransportFailure) {
        var channel: Int8 = 0
        try check(knet_handle_add_datafd(handle, &dataDescriptor, &channel), "open its data socket")
    }

    func protect(_ protection: TransportSettings.Protection?) throws(TransportFailure) {
        guard let protection else {
            try check(
                knet_handle_crypto_rx_clear_traffic(handle, UInt8(KNET_CRYPTO_RX_ALLOW_CLEAR_TRAFFIC)),
                "accept unencrypted packets")
            return
        }
        try load(protection, as: 1)
        try check(knet_handle_crypto_use_config(handle, 1), "enable encryption")
        try check(
            knet_handle_crypto_rx_clear_traffic(handle, UInt8(KNET_CRYPTO_RX_DISALLOW_CLEAR_TRAFFIC)),
            "reject unencrypted packets")
        activeKeys = 1
    }

    /// libknet's crypto libraries, in order of preference. OpenSSL uses up to 15% less CPU than NSS for large packets.
    private static let preferredModels: [CryptoSettings.Model] = [.openssl, .nss]

    /// Loads a key into libknet's key slot `number` (1 or 2). Uses the configured crypto library or, if none is
    /// configured, the first of `preferredModels` that works.
    func load(_ protection: TransportSettings.Protection, as number: UInt8) throws(TransportFailure) {
        let choice = protection.choice
        let models = choice.model.map { [$0] } ?? Self.preferredModels
        for model in models {
            var configuration = Self.configuration(of: protection, model)
            let result = knet_handle_crypto_set_config(handle, &configuration, number)
            if result == 0 { return }
            if model == models.last {
                try check(
                    result, "set up encryption \(choice.cipher.rawValue)/\(choice.hash.rawValue) with \(model.rawValue)"
                )
            }
            _ = log.takeAll()  // A missing library is not an error if another one is available.
        }
    }

    private static func configuration(
        of protection: TransportSettings.Protection, _ model: CryptoSettings.Model
    ) -> knet_handle_crypto_cfg {
        let choice = protection.choice
        var configuration = knet_handle_crypto_cfg()
        copy(model.rawValue.utf8, to: &configuration.crypto_model)
        copy(choice.cipher.rawValue.utf8, to: &configuration.crypto_cipher_type)
        copy(choice.hash.rawValue.utf8, to: &configuration.crypto_hash_type)
        copy(protection.key, to: &configuration.private_key)
        configuration.private_key_len = UInt32(clamping: protection.key.count)
        return configuration
    }

    func compress(_ settings: TotemSettings.CompressionSettings) throws(TransportFailure) {
        var configuration = knet_handle_compress_cfg()
        Self.copy(settings.model.utf8, to: &configuration.compress_model)
        configuration.compress_threshold = UInt32(clamping: settings.threshold)
        configuration.compress_level = Int32(clamping: settings.level)
        try check(knet_handle_compress(handle, &configuration), "set up compression with \(settings.model)")
    }

    /// Enables or disables packet forwarding. When it is disabled, libknet first sends its queued packets.
    func forward(_ isOn: Bool) throws(TransportFailure) {
        try check(knet_handle_setfwd(handle, isOn ? 1 : 0), "change packet forwarding")
    }

    // MARK: Nodes and links

    func addNode(_ node: knet_node_id_t, mode: TotemSettings.LinkMode) throws(TransportFailure) {
        try check(knet_host_add(handle, node), "add node \(node)")
        try setMode(mode, of: node)
    }

    private func setMode(_ mode: TotemSettings.LinkMode, of node: knet_node_id_t) throws(TransportFailure) {
        let policy =
            switch mode {
            case .passive: KNET_LINK_POLICY_PASSIVE
            case .active: KNET_LINK_POLICY_ACTIVE
            case .roundRobin: KNET_LINK_POLICY_RR
            }
        try check(knet_host_set_policy(handle, node, UInt8(policy)), "set link_mode for node \(node)")
    }

    func addLink(_ link: TransportSettings.Link, to node: knet_node_id_t) throws(TransportFailure) {
        let number = UInt8(clamping: link.number)
        let name = "add link \(number) to node \(node) (\(link.local) to \(link.remote))"
        let kind =
            switch link.protocolName {
            case .udp: KNET_TRANSPORT_UDP
            case .sctp: KNET_TRANSPORT_SCTP
            }
        let flags = UInt64(KNET_LINK_FLAG_TRAFFICHIPRIO)
        let result = link.local.withStorage { local in
            link.remote.withStorage { knet_link_set_config(handle, node, number, UInt8(kind), local, $0, flags) }
        }
        try check(result, name)
        try tune(link, to: node)
        try check(knet_link_set_enable(handle, node, number, 1), name)
    }

    /// Applies the link settings that can change while the link is in use.
    func tune(_ link: TransportSettings.Link, to node: knet_node_id_t) throws(TransportFailure) {
        let number = UInt8(clamping: link.number)
        let name = "link \(number) to node \(node)"
        try check(knet_link_set_priority(handle, node, number, link.priority), "set the priority of \(name)")
        try check(
            knet_link_set_ping_timers(
                handle, node, number, time_t(max(1, link.pingInterval.milliseconds)),
                time_t(max(1, link.pingTimeout.milliseconds)), max(1, link.pingPrecision)),
            "set the ping timers of \(name)")
        try check(
            knet_link_set_pong_count(handle, node, number, max(1, link.pongCount)), "set the pong count of \(name)")
    }

    // MARK: Status

    func links(of node: knet_node_id_t) -> [UInt8] {
        var numbers = [UInt8](repeating: 0, count: Int(KNET_MAX_LINK))
        var count = 0
        guard knet_link_get_link_list(handle, node, &numbers, &count) == 0 else { return [] }
        return Array(numbers.prefix(count))
    }

    // MARK: Closing

    private var isClosed = false

    /// Marks the handle as closed without shutting libknet down. Use this only when the process is about to exit.
    func abandon() { isClosed = true }

    /// Flushes queued packets, and then shuts down all links and libknet's threads. Takes up to a second.
    func close() {
        if isClosed { return }
        isClosed = true
        _ = knet_handle_setfwd(handle, 0)
        var nodes = [knet_node_id_t](repeating: 0, count: Int(KNET_MAX_HOST))
        var count = 0
        if knet_host_get_host_list(handle, &nodes, &count) == 0 {
            for node in nodes.prefix(count) {
                for link in links(of: node) {
                    _ = knet_link_set_enable(handle, node, link, 0)
                    _ = knet_link_clear_config(handle, node, link)
                }
                _ = knet_host_remove(handle, node)
            }
        }
        if dataDescriptor > 0 { _ = knet_handle_remove_datafd(handle, dataDescriptor) }
        _ = knet_handle_free(handle)
    }

    func check(_ result: Int32, _ attempt: String) throws(TransportFailure) {
        if result == 0 { return }
        let code = errno
        // libknet reports the cause only in its log.
        let reasons = log.takeAll().filter { $0.severity == .error }.map(\.text)
        let reason = reasons.last ?? String(cString: strerror(code))
        throw TransportFailure("libknet could not \(attempt): \(reason)")
    }

    /// Copies text or a key into a fixed-size C array, which Swift imports as a tuple. Excess bytes are dropped. The
    /// array must be zeroed beforehand, so that shorter text ends up NUL-terminated.
    static func copy<Field>(_ source: some Collection<UInt8>, to field: inout Field) {
        withUnsafeMutableBytes(of: &field) { $0.copyBytes(from: source.prefix($0.count)) }
    }
}

// MARK: - Reconfiguring

// Reconfiguration of a handle that is already in use.
extension KronosnetHandle {
    func setNode(
        _ node: knet_node_id_t, mode: TotemSettings.LinkMode, isNew: Bool
    ) throws(TransportFailure) {
        if isNew { try addNode(node, mode: mode) } else { try setMode(mode, of: node) }
    }

    func removeNode(_ node: knet_node_id_t, links: [Int]) throws(TransportFailure) {
        for link in links { removeLink(UInt8(clamping: link), to: node) }
        try check(knet_host_remove(handle, node), "remove node \(node)")
    }

    func removeLink(_ link: UInt8, to node: knet_node_id_t) {
        _ = knet_link_set_enable(handle, node, link, 0)
        _ = knet_link_clear_config(handle, node, link)
    }

    /// Begins a key change by loading the new key into libknet's unused key slot. If `protection` is `nil`, this
    /// prepares to disable encryption instead. Outgoing packets are not affected yet.
    func stage(_ protection: TransportSettings.Protection?) throws(TransportFailure) {
        let next: UInt8 = activeKeys == 1 ? 2 : 1
        stagedKeys = protection == nil ? StagedKeys.none : .configuration(next)
        guard let protection else { return }
        try load(protection, as: next)
    }

    func changeKeys(phase: UInt32) throws(TransportFailure) {
        switch (phase, stagedKeys) {
        case (1, .configuration(let number)?):
            try check(knet_handle_crypto_use_config(handle, number), "switch to the new key")
        case (1, StagedKeys.none?): try check(knet_handle_crypto_use_config(handle, 0), "disable encryption")
        case (2, .configuration(let number)?):
            let old: UInt8 = number == 1 ? 2 : 1
            if activeKeys == old { try forgetKeys(old) }
            try check(
                knet_handle_crypto_rx_clear_traffic(handle, UInt8(KNET_CRYPTO_RX_DISALLOW_CLEAR_TRAFFIC)),
                "reject unencrypted packets")
            (activeKeys, stagedKeys) = (number, nil)
        case (2, StagedKeys.none?):
            if let old = activeKeys { try forgetKeys(old) }
            (activeKeys, stagedKeys) = (nil, nil)
        default: break  // This node's key did not change.
        }
    }

    private func forgetKeys(_ number: UInt8) throws(TransportFailure) {
        var none = knet_handle_crypto_cfg()
        Self.copy("none".utf8, to: &none.crypto_model)
        Self.copy("none".utf8, to: &none.crypto_cipher_type)
        Self.copy("none".utf8, to: &none.crypto_hash_type)
        try check(knet_handle_crypto_set_config(handle, &none, number), "remove the old key")
    }
}
