internal import Linux
internal import LocalServers

extension APIExtension {
    /// Serves /v1/ais with the services on the AIS thread.
    static func ais(_ mailbox: Mailbox<AISDriver.Message>) -> APIExtension {
        ais { descriptor, peer in
            mailbox.post(
                .adopt(NewClient(descriptor: descriptor, process: peer.processID, user: peer.user, group: peer.group)))
        }
    }
}
