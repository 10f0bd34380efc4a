internal import APIMessages
import CIB
import ResourceManager
import XMLTree

/// Tracks the `awaitCIB` requests that wait for the next CIB change, so that subscribed IPC clients can be notified.
/// Clients with the same user and groups see the same part of the CIB, so they share one request.
struct CIBChangeWatches: Sendable {
    private struct Watch {
        var identity: ClientIdentity
        var version = CIBVersion.initial
        var request: RequestID?
    }

    private var watches: [Watch] = []

    private func index(of identity: ClientIdentity) -> Int? {
        watches.firstIndex { $0.identity.subject == identity.subject }
    }

    func isMissing(for identity: ClientIdentity) -> Bool {
        index(of: identity).map { watches[$0].request == nil } ?? true
    }

    /// Returns the last CIB version seen on behalf of this user, or the initial version if there is none.
    func version(for identity: ClientIdentity) -> CIBVersion {
        index(of: identity).map { watches[$0].version } ?? .initial
    }

    mutating func open(_ request: RequestID, for identity: ClientIdentity) {
        if let index = index(of: identity) {
            watches[index].request = request
        } else {
            watches.append(Watch(identity: identity, request: request))
        }
    }

    /// Marks an `awaitCIB` request as answered, and returns the client identity that it was made for. Returns `nil` if
    /// the ID belongs to some other request.
    mutating func close(_ request: RequestID) -> ClientIdentity? {
        guard let index = watches.firstIndex(where: { $0.request == request }) else { return nil }
        watches[index].request = nil
        return watches[index].identity
    }

    mutating func note(_ version: CIBVersion, for identity: ClientIdentity) {
        if let index = index(of: identity) { watches[index].version = version }
    }

    mutating func forget(_ identity: ClientIdentity) {
        watches.removeAll { $0.identity.subject == identity.subject }
    }
}

/// Builds CIB change notifications and caches them, so that the diff is computed only once for all clients that last
/// saw the same CIB.
struct PatchCache {
    private let root: XMLElement
    private let document: CIBDocument?
    private var notices: [(since: XMLElement, notice: XMLElement?)] = []

    init(_ root: XMLElement) {
        self.root = root
        document = try? CIBDocument(root)
    }

    /// Returns the notification with the changes since the CIB `known`, or `nil` if nothing has changed.
    mutating func notice(since known: XMLElement) -> XMLElement? {
        // This comparison is fast for copies of the same CIB, because they share storage.
        if let made = notices.first(where: { $0.since == known }) { return made.notice }
        let notice = makeNotice(since: known)
        notices.append((known, notice))
        return notice
    }

    private func makeNotice(since known: XMLElement) -> XMLElement? {
        guard known != root, let document, let old = try? CIBDocument(known) else { return nil }
        let patch = CIBPatch(from: old, to: document)
        if patch.changes.isEmpty { return nil }
        let generation = XMLElement(
            name: "generation_tuple", attributes: root.attributes, children: [], text: "", line: 0)
        return XMLElement(
            "notify",
            [
                "t": "cib_notify", "subt": CIBManagerCalls.changeTopic, "cib_op": "cib_apply_diff", "cib_rc": "0",
            ],
            children: [
                XMLElement("cib_generation", children: [generation]),
                XMLElement("cib_update_result", children: [patch.xml(resultingIn: document)]),
            ])
    }
}
