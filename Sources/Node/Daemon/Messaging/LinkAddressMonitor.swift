internal import Linux
internal import Transport

/// Logs when a link's local address is not assigned to any interface, and again once it is. It only logs: the
/// transports start using the address by themselves.
final class LinkAddressMonitor {
    private static let interval: Duration = .seconds(1)

    private let loop: EventLoop
    private let log: Log
    private var missing: [(link: Int, address: SocketAddress)] = []
    private var timer: TimerID?

    init(loop: EventLoop, log: Log) {
        self.loop = loop
        self.log = log
    }

    static func warning(link: Int, _ address: SocketAddress) -> String {
        "link \(link) is down: no interface of this node has the address \(address.host ?? address.description). "
            + "The link will come up once the address is configured. To list addresses, run: ip address"
    }

    /// Starts checking the addresses after the links were opened or changed.
    func watch(_ settings: TransportSettings) {
        let known = missing
        missing = settings.missingAddresses
        for (link, address) in missing where !known.contains(where: { $0 == (link, address) }) {
            log.warning(Self.warning(link: link, address))
        }
        checkLater()
    }

    private func checkLater() {
        guard timer == nil, !missing.isEmpty else { return }
        timer = loop.schedule(after: Self.interval) { [unowned self] in
            timer = nil
            missing.removeAll { link, address in
                guard address.isLocal else { return false }
                log.notice(
                    "link \(link) can be used now: the address \(address.host ?? address.description) has appeared")
                return true
            }
            checkLater()
        }
    }
}
