internal import APIMessages
internal import Basics
internal import CIB
internal import ResourceManager
internal import XMLTree

// Simulates users without a `write` ACL, and checks that their requests have no effect.
extension SimulatedCluster {
    /// Starts simulated unprivileged users who attack the cluster, and returns the CIB with ACLs for them added. This
    /// happens in half of the runs with `--hard`; otherwise the CIB is returned unchanged.
    func addHostileUsers(to document: CIBDocument?) -> CIBDocument? {
        var users = HostileUsers(generator: SeededGenerator(seed: options.seed ^ 0x7573_6572_73))
        let isDrawn = !options.isMild && options.allowsHostileUsers && users.generator.chance(0.5)
        guard var document, isDrawn || options.selfTest == .trustUsers else { return document }
        let origin = CIBOrigin(node: name(0), client: "simulator", user: "root", seconds: 0)
        do { try document.apply(CIBChange(HostileUsers.rules, origin: origin)) } catch {
            violations.append(.init(.harmlessUsers, at: now, "the ACLs were rejected: \(error)"))
        }
        schedule(.hostileUserActs(users), after: .zero)
        return document
    }

    func act(as users: HostileUsers) {
        guard isSending else { return }
        var users = users
        let node = users.generator.below(nodes.count)
        let (client, request) = (users.client(), users.request(nodes: nodes.indices.map { name($0) }))
        let pause = users.generator.duration(in: .milliseconds(10)...(.milliseconds(300)))
        schedule(.hostileUserActs(users), after: pause)
        // A node that has lost its disk has no ACLs until it receives the CIB from another node.
        guard let core = nodes[node].manager?.core, isAwake(node), core.document.restrictsAccess else { return }
        let asker = options.selfTest == .trustUsers ? ClientIdentity(user: "root") : client
        guard let harm = harm(of: request, by: asker, to: core, at: nodes[node].localTime(now)) else { return }
        let text = "user \(client.user) on \(name(node)) requests \("\(request)".prefix(200)): \(harm.prefix(200))"
        violations.append(.init(.harmlessUsers, at: now, text))
    }

    /// Tries an unprivileged user's request on a copy of a node. Returns a description of any harm that it causes, or
    /// `nil` if there is none.
    ///
    /// The request must produce one response and nothing else. Any other output of the resource manager, such as a
    /// message, a disk write or an agent run, counts as harm.
    private func harm(
        of request: ClientRequest, by client: ClientIdentity, to before: ResourceManagerNode, at time: Instant
    ) -> String? {
        func ask(_ request: ClientRequest, by client: ClientIdentity, _ core: inout ResourceManagerNode)
            -> [ResourceManagerNode.Effect]
        {
            var effects: [ResourceManagerNode.Effect] = []
            core.receive(
                .clientRequested(RequestID(0), request, by: client), at: time, wallTime: wallTime, into: &effects)
            return effects
        }
        var (untouched, core) = (before, before)
        let effects = ask(request, by: client, &core)
        guard effects.count == 1, case .respond(_, let response) = effects[0] else {
            return effects.isEmpty ? "the request gets no response" : "the request causes \(effects)"
        }
        if response.reveals(HostileUsers.password) { return "the response reveals the hidden password" }
        let root = ClientIdentity(user: "root")
        for view in [
            ClientRequest.queryCIB(xpath: nil), .status, .attributes, .fencingHistory, .fencingConfiguration,
            .fenceDevices,
        ]
        where ask(view, by: root, &core) != ask(view, by: root, &untouched) {
            return "the response that root gets to \(view) has changed"
        }
        return nil
    }
}

extension ClientResponse {
    fileprivate func reveals(_ secret: String) -> Bool {
        var shown: [XMLElement] = []
        if case .elements(let elements) = self { shown = elements }
        if case .document(let root, _) = self { shown = [root] }
        var isFound = false
        for element in shown { element.forEachDescendant { if $0["value"] == secret { isFound = true } } }
        return isFound
    }
}
