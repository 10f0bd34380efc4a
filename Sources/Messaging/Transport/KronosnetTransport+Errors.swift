internal import Basics
internal import Glibc
internal import Kronosnet
internal import Linux

// Handling of ICMP and local errors for sent packets.
extension KronosnetTransport {
    /// Reads and handles the errors queued on a socket.
    ///
    /// - Returns: the MTU that the kernel reported for a packet that was too large, or 0 if there was none.
    @discardableResult func takeErrors(of socket: DatagramSocket) -> Int {
        let now = Instant.now()
        var limit = 0
        for error in socket.takeErrors() {
            switch error.code {
            case EMSGSIZE where error.isLocal: limit = error.limit
            case EMSGSIZE: pathMTUExceeded(error, now)
            case ECONNREFUSED, EHOSTUNREACH, ENETUNREACH, EHOSTDOWN, ENETDOWN, ENONET:
                engine.refused(error.destination.endpoint, now: now, into: &effects)
            default: break
            }
        }
        perform()
        scheduleWakeUp()
        return limit
    }

    /// Handles a router's report that the path MTU is smaller than the packet.
    private func pathMTUExceeded(_ error: DatagramSocket.NetworkError, _ now: Instant) {
        let destination = error.destination.endpoint
        for (peer, links) in routes.enumerated() {
            for (link, route) in links.enumerated() where route.remote.endpoint == destination {
                engine.tooLarge(over: .init(peer: peer, link: link), limit: error.limit, now: now, into: &effects)
            }
        }
    }
}
