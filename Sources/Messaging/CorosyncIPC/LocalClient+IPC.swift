package import CorosyncServices
package import LocalIPC

extension LocalClient {
    /// Creates a local client from a connection that the IPC server has accepted. Returns `nil` if the connection is
    /// not to one of the Corosync services.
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
