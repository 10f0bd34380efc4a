internal import APIMessages
import CIB
import ResourceManager
import XMLTree

/// Tracks the clients on remote nodes. The remote daemon forwards their IPC messages to this node and relays the
/// replies.
///
/// - Source: The IPC proxy protocol of `pacemaker-remoted` 2.1.5.
struct RemoteClients: Sendable {
    private struct Session: Hashable {
        var remote: String
        /// The remote daemon's name for the client's connection.
        var name: String
    }

    enum Arrival {
        case events([PacemakerDaemons.Event])
        /// The session is rejected. The element is the message that makes the remote daemon close it.
        case refused(XMLElement)
    }

    /// The first ID for remote clients. Local connections have lower IDs.
    private static let first: UInt64 = 1 << 63
    /// The maximum number of clients per remote node.
    private static let limit = 1000

    /// The maximum length of a session name in bytes. The name is normally a UUID.
    private static let nameLimit = 256

    private var numbers: [Session: UInt64] = [:]
    private var sessions: [UInt64: Session] = [:]
    private var last = Self.first

    mutating func handle(_ message: XMLElement, of remote: String) -> Arrival {
        guard let name = message["lrmd_ipc_session"], name.utf8.count <= Self.nameLimit else { return .events([]) }
        let session = Session(remote: remote, name: name)
        switch message["lrmd_ipc_op"] {
        case "new":
            let wanted = message["lrmd_ipc_server"]
            guard let service = PacemakerService.allCases.first(where: { $0.name == wanted && !$0.isLocal }),
                numbers.keys.count(where: { $0.remote == remote }) < Self.limit
            else { return .refused(farewell(to: session)) }
            let replaced = close(session).map { [PacemakerDaemons.Event.disconnected($0)] } ?? []
            last += 1
            numbers[session] = last
            sessions[last] = session
            var ipcClient = PacemakerClient(
                id: last, service: service, processID: 0, identity: identity(of: remote, "program on \(remote)"))
            ipcClient.remote = remote
            return .events(replaced + [.connected(ipcClient)])
        case "request":
            guard let id = numbers[session], let content = message.child("lrmd_ipc_msg")?.children.first else {
                return .refused(farewell(to: session))
            }
            let flags = message["lrmd_ipc_msg_flags"].flatMap { UInt32($0) } ?? 0
            let number = message["lrmd_ipc_msg_id"].flatMap { Int32($0) }
            let client = content["src"] ?? content["cib_clientname"] ?? "program on \(remote)"
            return .events([
                .identified(identity(of: remote, client), id),
                .clientSent(content, by: id, number: flags & 0x200 != 0 ? number : nil),
            ])
        case "destroy": return .events(close(session).map { [.disconnected($0)] } ?? [])
        default: return .events([])
        }
    }

    /// Returns the identity of a remote client. As in Pacemaker, it is a user named after the node, with no groups. The
    /// user name that the remote node sends is ignored, and a node named `root` is restricted like any other.
    private func identity(of remote: String, _ client: String) -> ClientIdentity {
        var identity = ClientIdentity(user: remote, client: client, subject: ACLSubject(user: remote))
        identity.hasGroups = true
        // Agents set attributes during a recovery, and on a remote node they cannot be told from an administrator.
        identity.requiresDurability = client != "crm_attribute"
        return identity
    }

    private mutating func close(_ session: Session) -> UInt64? {
        guard let id = numbers.removeValue(forKey: session) else { return nil }
        sessions[id] = nil
        return id
    }

    /// Closes the sessions of a disconnected remote node and returns their client IDs.
    mutating func forget(_ remote: String) -> [UInt64] {
        numbers.keys.filter { $0.remote == remote }.compactMap { close($0) }
    }

    // MARK: Replies

    /// Converts an effect for a remote client into a message to its node. Other effects are returned unchanged.
    mutating func translate(_ effect: PacemakerDaemons.Effect) -> PacemakerDaemons.Effect {
        switch effect {
        case .respond(let saying, let id, let number):
            guard let session = sessions[id] else { return effect }
            return .sendToRemote(message("response", saying.element, session, number), of: session.remote)
        case .tell(let saying, let id):
            guard let session = sessions[id] else { return effect }
            return .sendToRemote(message("event", saying.element, session, nil), of: session.remote)
        case .disconnect(let id, _):
            guard let session = sessions[id] else { return effect }
            _ = close(session)
            return .sendToRemote(farewell(to: session), of: session.remote)
        case .ask, .sendToRemote, .work, .resumeReading: return effect
        }
    }

    private func message(_ kind: String, _ content: XMLElement, _ session: Session, _ number: Int32?) -> XMLElement {
        XMLElement(
            "lrmd_ipc_proxy",
            [
                "lrmd_ipc_op": kind, "lrmd_ipc_session": session.name,
                "lrmd_ipc_msg_id": number.map { String($0) }, "lrmd_op": "ipc_fwd",
            ], children: [XMLElement("lrmd_ipc_msg", children: [content])])
    }

    private func farewell(to session: Session) -> XMLElement {
        XMLElement(
            "lrmd_ipc_proxy", ["lrmd_ipc_op": "destroy", "lrmd_ipc_session": session.name, "lrmd_op": "ipc_fwd"])
    }
}
