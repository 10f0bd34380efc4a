package import LocalIPC
package import LocalServices

extension LocalClient {
    /// Converts an IPC client. Returns `nil` if it is not connected to a Corosync service.
    package init?(_ client: IPCClient) {
        guard let service = LocalServiceKind(rawValue: client.service.number) else { return nil }
        self.init(
            id: ClientID(client.id), service: service, processID: client.processID, userID: client.userID,
            groupID: client.groupID, processName: client.processName)
    }
}

extension IPCService {
    package init(_ service: LocalServiceKind) { self.init(number: service.rawValue, name: service.name) }
}
