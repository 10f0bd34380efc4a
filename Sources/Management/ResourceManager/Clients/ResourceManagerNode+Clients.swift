internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Fencing
import Replication
import XMLTree

// Requests of this node's clients.
extension ResourceManagerNode {
    mutating func serve(_ request: ClientRequest, id: RequestID, for client: ClientIdentity) {
        do {
            try attempt(request.spellingNodeNames(as: configuredName), id: id, for: client)
        } catch {
            emit(.respond(id, .refused(error)))
        }
    }

    private mutating func attempt(
        _ request: ClientRequest, id: RequestID, for client: ClientIdentity
    ) throws(ClientFailure) {
        let rules = rules(for: client)
        if let rules {
            guard client.hasGroups else { return emit(.respond(id, .groupsWanted)) }
            try permit(request, for: client, by: rules)
        }
        try RequestLimits.check(request)
        switch request {
        case .status: emit(.respond(id, .status(try status(by: rules))))
        case .followEvents, .checkSize: emit(.respond(id, .done))
        case .queryCIB(let xpath): emit(.respond(id, .elements(try elements(at: xpath, by: rules))))
        case .fencingConfiguration:
            var root = try elements(at: nil, by: rules).first ?? XMLElement("cib")
            if rules == nil { root.withChild("configuration") { $0 = registeredFencing.added(to: $0) } }
            emit(.respond(id, .elements([root])))
        case .registerFencing(let element):
            try requireSecrecy(client, for: "registering fence devices is")
            try requireMembership()
            guard RegisteredFencing.accepts(element) else {
                throw ClientFailure(
                    .invalid, "expected a fence device with an id, or a level with a target and an index of 1 to 9")
            }
            guard registeredFencing.hasRoom(for: element) else {
                throw ClientFailure(
                    .invalid, "registered fence devices and levels would exceed \(RegisteredFencing.limits)")
            }
            send(.fencingRegistered(element, number: requests.openMessage(for: id)))
        case .awaitCIB(let version):
            if version != document.version {
                emit(.respond(id, try visibleDocument(by: rules)))
            } else {
                requests.openWatch(DocumentWatch(id: id, client: client, version: version))
            }
        case .changeCIB(let operations, let version):
            try requireLife()
            let change = CIBChange(
                operations, expectedVersion: version, isFromClient: true, subject: subject(of: client),
                origin: origin(of: client))
            if let changed = try rehearseBeforeSending(change) { try refuseUnsafeWatchdogTimeout(in: changed) }
            self.request(change, for: .client(id, request))
        case .cleanup(let resource, let node):
            try forget(resource: resource, node: node, onlyFailed: true, request, id: id, for: client)
        case .refresh(let resource, let node):
            try forget(resource: resource, node: node, onlyFailed: false, request, id: id, for: client)
        case .reportFailure(let resource, let node):
            try requireMembership()
            try pretendFailure(of: resource, on: node)
            emit(.respond(id, .done))
        case .attributes: emit(.respond(id, .elements(try attributeElements(by: rules))))
        case .setAttribute(let change) where change.part == .refresh:
            guard isHeld(change) else { return emit(.respond(id, .done)) }
            try requireLife()
            send(.attribute(AttributeOrder(node: settings.node, change: change, number: requests.openMessage(for: id))))
        case .setAttribute(let change) where isForStranger(change):
            try requireLife()
            let note = AttributeNotes.Note(node: change.node, name: change.name, value: change.value)
            guard attributeNotes.hasRoom(for: note) else {
                throw ClientFailure(.invalid, "attributes of unknown nodes would exceed \(AttributeNotes.limits)")
            }
            send(.attributeNoted(note, number: requests.openMessage(for: id)))
        case .setAttribute(let change):
            let owner = try known(change.node)
            let edits = NodeAttributeEdits(document: document)
            // Of a remote node the document tells everything at once: no member speaks for it.
            if let node = node(named: change.node), isHeld(change) {
                try edits.check(change, node: node)
                try heldAttributes.checkRoom(for: change, node: node)
                try requireLife()
                send(.attribute(AttributeOrder(node: node, change: change, number: requests.openMessage(for: id))))
                return
            }
            let operations = try edits.operations(for: change, node: owner)
            try requireLife()
            let update = CIBChange(operations, subject: subject(of: client), origin: origin(of: client))
            // Agents set transient attributes all the time, and the checks above are all that those need.
            if update.subject != nil || change.lifetime == .forever { try rehearseBeforeSending(update) }
            if isRemoval(change) {
                send(.attributeNoted(.init(node: owner.stateID, name: change.name, value: nil), number: 0))
            }
            self.request(update, for: .client(id, request))
        case .setSecret(let resource, let parameter, let value):
            try requireSecrecy(client)
            try requireMembership()
            let secret = Secret(resource: resource, parameter: parameter, value: value, changed: wallTime)
            guard secret.isWellFormed else {
                throw ClientFailure(.invalid, "\(secret) cannot be: resource and parameter are names of files")
            }
            send(.secret(secret, number: requests.openMessage(for: id)))
        case .shareSecrets:
            try requireSecrecy(client)
            try requireMembership()
            emit(.readSecrets)
            emit(.respond(id, .done))
        case .changeFiles(let change):
            try requireSecrecy(client, for: "the files of the nodes are")
            try requireMembership()
            try propose(change, for: id)
        case .fence(let node, let action, let isTrial, let timeout, let delay):
            try askForFencing(
                of: node, action, for: isTrial ? .trial : .order, timeout: timeout, delay: delay, id: id, by: client)
        case .checkDevice(let device, let target, let member):
            try requireMembership()
            _ = try known(target)
            guard roster.members.contains(where: { name(of: $0.node) == member }) else {
                throw ClientFailure(.notFound, "node \"\(member)\" is no member of the cluster")
            }
            send(
                .deviceCheckWanted(
                    DeviceCheck(
                        device: device, target: target, executor: member, origin: settings.nodeName,
                        number: requests.openMessage(for: id))))
        case .fencingHistory: emit(.respond(id, .fencingHistory(try fencingHistory(by: rules))))
        case .forgetFencing(let node):
            try requireMembership()
            send(.fencingForgotten(target: node))
            emit(.respond(id, .done))
        case .confirmFenced(let node): try askForFencing(of: node, .off, id: id, by: client, isConfirmation: true)
        case .shutDown:
            emit(.respond(id, .done))
            beginShutdown()
        }
    }

    /// Tells those who wait for a change of the document that there was one.
    mutating func answerWatches() {
        let version = document.version
        for watch in requests.closeWatches(ifNot: version) {
            // Access rules may have come, or changed, while it waited.
            serve(.awaitCIB(after: watch.version), id: watch.id, for: watch.client)
        }
    }

    private func visibleDocument(by rules: AccessRules?) throws(ClientFailure) -> ClientResponse {
        .document(try elements(at: nil, by: rules).first ?? XMLElement("cib"), document.version)
    }

    private func requireSecrecy(_ client: ClientIdentity, for what: String = "secrets are") throws(ClientFailure) {
        guard client.subject == nil else {
            throw ClientFailure(.forbidden, "\(what) for root and hacluster alone, not for user \"\(client.user)\"")
        }
    }

    /// A change that is asked for while the node is still joining is made, and answered, once it has joined.
    private func requireLife() throws(ClientFailure) {
        guard phase == .running || phase == .leaving else {
            throw ClientFailure(.unavailable, "this node does not run yet, or leaves the cluster")
        }
    }

    private func requireMembership() throws(ClientFailure) {
        try requireLife()
        guard channel.view != nil else {
            throw ClientFailure(.unavailable, "this node is not in the cluster yet, or leaves it; try again later")
        }
    }

    func origin(of client: ClientIdentity) -> CIBOrigin {
        let program = String(decoding: client.client.utf8.prefix(RequestLimits.clientName), as: UTF8.self)
        return CIBOrigin(
            node: settings.nodeName, client: program.isEmpty ? "client" : program, user: client.user,
            seconds: wallTime.seconds)
    }

    private func known(_ name: String) throws(ClientFailure) -> NodeStateID {
        if let owner = stateOwner(named: name) { return owner }
        throw ClientFailure(.notFound, "there is no node \"\(name)\" in the cluster")
    }

    private mutating func forget(
        resource: String?, node: String?, onlyFailed: Bool, _ request: ClientRequest, id: RequestID,
        for client: ClientIdentity
    ) throws(ClientFailure) {
        try requireMembership()
        let forgetting = ForgettingHistory(
            document: document, onlyFailed: onlyFailed, isLookedFor: options.looksForServices)
        let places = try forgetting.places(resource: resource, node: node)
        guard !places.isEmpty else {
            emit(.respond(id, .done))
            return
        }
        let operations = places.flatMap { forgetting.changes(for: $0) }
        let change = CIBChange(operations, subject: subject(of: client), origin: origin(of: client))
        // The executors must not forget what the document then keeps.
        if change.subject != nil { try rehearse(change) }
        self.request(change, for: .client(id, request))
        for place in places { send(.forget(resource: place.resource, node: place.node)) }
    }

    private mutating func askForFencing(
        of target: String, _ action: FencingAction, for purpose: FencingRequest.Purpose = .order,
        timeout: Duration? = nil, delay: Duration? = nil, id: RequestID,
        by client: ClientIdentity, isConfirmation: Bool = false
    ) throws(ClientFailure) {
        try requireMembership()
        // A device may switch what is no node any more, or not yet.
        if isConfirmation || fencer.devices(thatCanFence: target).isEmpty { _ = try known(target) }
        if isConfirmation, roster.members.contains(where: { name(of: $0.node) == target }) {
            throw ClientFailure(.invalid, "node \"\(target)\" is a member of the cluster: it is not down")
        }
        lastFencingRequest += 1
        let requestID = FencingRequest.ID("\(settings.nodeName).\(incarnation).\(lastFencingRequest)")
        requests.openFencing(requestID, for: id)
        let request = FencingRequest(
            id: requestID, target: target, purpose: purpose, action: action, timeout: timeout ?? options.fencingTimeout,
            delay: delay, origin: settings.nodeName, client: client.user)
        wantFencing(request, isConfirmation: isConfirmation)
    }

    /// A client's change is in the document, on disk where it must be, or refused.
    mutating func answer(_ id: RequestID, _ request: ClientRequest, _ outcome: CIBOutcome) {
        switch outcome {
        case .refused(let failure): emit(.respond(id, .refused(ClientFailure(failure))))
        case .done(let summary, let isLasting):
            // A change of the configuration is noticed by the controller itself.
            if !summary.changedConfiguration && summary.changedStatus {
                send(.reconsider(reason: "a client changed the status"))
            }
            let failures = summary.changedStatus && !summary.changedConfiguration ? [] : diskFailures
            let changed = ClientResponse.changed(summary.version, isLasting: isLasting, diskFailures: failures)
            if case .changeCIB = request {
                emit(.respond(id, changed))
            } else if case .setAttribute(let change) = request, change.lifetime == .forever, !failures.isEmpty {
                emit(.respond(id, changed))
            } else {
                emit(.respond(id, .done))
            }
        }
    }
}

extension ClientFailure {
    init(_ failure: CIBFailure) {
        let code: Code =
            switch failure.code {
            case .versionConflict, .olderVersion: .versionConflict
            case .notFound: .notFound
            case .forbidden: .forbidden
            case .superseded: .failed
            case .alreadyExists: .exists
            case .badRequest, .malformed, .schemaViolation, .patchMismatch, .unknownSchema: .invalid
            }
        self.init(code, failure.description, cause: failure.code)
    }
}
