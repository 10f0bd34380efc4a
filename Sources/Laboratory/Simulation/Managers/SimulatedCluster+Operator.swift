internal import APIMessages
internal import CIB
internal import ClusterTypes
internal import ResourceManager
internal import XMLTree

extension SimulatedCluster {
    /// The configuration that every machine starts with.
    func initialDocument(resourceCount: Int) -> CIBDocument? {
        let primitives = (1...max(1, resourceCount)).map { number in
            """
            <primitive id="r\(number)" class="ocf" provider="heartbeat" type="Dummy"><operations>\
            <op id="r\(number)-monitor" name="monitor" interval="3s" timeout="10s"/></operations></primitive>
            """
        }
        let hosts = nodes.indices.map { name($0) }.joined(separator: " ")
        let members = nodes.indices.map { "<node id=\"\(nodes[$0].id)\" uname=\"\(name($0))\"/>" }
        let device = """
            <primitive id="fence" class="stonith" type="fence_sim"><instance_attributes id="fence-attributes">\
            <nvpair id="fence-hosts" name="pcmk_host_list" value="\(hosts)"/></instance_attributes></primitive>
            """
        let watchdog = #"<nvpair id="watchdog" name="stonith-watchdog-timeout" value="-1"/>"#
        let text = """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">\
            <configuration><crm_config><cluster_property_set id="cib-bootstrap-options">\
            <nvpair id="stonith" name="stonith-enabled" value="true"/>\(options.hasWatchdogs ? watchdog : "")\
            </cluster_property_set></crm_config><nodes>\(members.joined())</nodes>\
            <resources>\(options.hasWatchdogs ? "" : device)\
            \(primitives.joined())</resources><constraints/></configuration><status/></cib>
            """
        return try? CIBDocument(parsing: Array(text.utf8))
    }

    func scheduleOperator() {
        schedule(.operatorActs, after: generator.duration(in: .milliseconds(300)...(.milliseconds(1500))))
    }

    /// Somebody changes the configuration on a random machine.
    func actAsOperator() {
        guard isSending, changeCount < 20 else { return }
        defer { scheduleOperator() }
        askForChange(generator.below(nodes.count))
    }

    /// One of two operators, each on another node, who do not wait long.
    func actAsBusyOperator(_ number: Int) {
        guard isSending, changeCount < 80 else { return }
        schedule(
            .busyOperatorActs(number: number), after: adversary.duration(in: .milliseconds(20)...(.milliseconds(700))))
        askForChange((number + (adversary.chance(0.1) ? 1 : 0)) % nodes.count)
    }

    func askForChange(_ node: Int) {
        guard nodes[node].manager != nil, isAwake(node) else { return }
        changeCount += 1
        let id = "change-\(changeCount)"
        // What costs a cluster least: no change of an option, and nothing to look up.
        let tag = XMLElement("tag", ["id": id], children: [XMLElement("obj_ref", ["id": "r1"])])
        let operation = CIBOperation.create(tag, in: .section(.tags))
        trace(node, "operator asks for \(id)")
        feedManager(
            node,
            .clientRequested(
                RequestID(UInt64(changeCount)), .changeCIB([operation], expectedVersion: nil),
                by: ClientIdentity(user: "root", client: "simulator")))
    }

    func answered(_ request: RequestID, _ response: ClientResponse, by node: Int) {
        switch response {
        case .changed(let version, let isLasting, let diskFailures):
            frozenDisk?.answers[request] = diskFailures.map(\.node)
            trace(node, "acknowledges change-\(request) as \(version)\(isLasting ? "" : ", which may be lost")")
            if isLasting {
                // Without `wait_for_all` a node of a pair goes on alone whatever the other has done.
                if nodes.count > 2 || (waitsForAll && !options.isMild) || arbiter != nil {
                    documentChecker.changeAcknowledged("change-\(request)", at: now)
                }
            } else if diskFailures.isEmpty, mustLast(by: node) {
                violations.append(
                    .init(
                        .honestAnswers, at: now,
                        "change-\(request) may be lost, says \(nodes[node].id), which has been in one quorate ring for long"
                    ))
            }
        case .refused(let failure): trace(node, "refuses change-\(request): \(failure)")
        case .status, .fencingHistory, .elements, .document, .done, .groupsRequired: break
        }
    }

    /// Whether a change cannot be lost: everybody who could know better has been with the node for a while.
    private func mustLast(by node: Int) -> Bool {
        guard let view = quorumChecker.view(of: nodes[node].id), view.isQuorate else { return false }
        // An answer does not wait long for a disk that hangs.
        guard nodes.allSatisfy({ $0.diskHangsUntil < now + .seconds(-2) }) else { return false }
        // Who has a new disk counts only where nobody is missing.
        let remembering = nodes.count { view.members.contains($0.id) && $0.storedLineage.isRemembered }
        let isMajority = view.members.count == nodes.count || remembering * 2 > nodes.count
        return isMajority && quorumChecker.ringAge(of: nodes[node].id, at: now) > .seconds(2)
            && view.members.allSatisfy { member in groundTruth.lastTrouble(member) < now + .seconds(-2) }
    }

    /// Every resource runs once, and all replicas are the same.
    var isSettled: Bool {
        guard nodes.allSatisfy({ $0.manager != nil }) else { return false }
        let active = nodes.flatMap(\.machine.active)
        guard active.count == resourceCount, Set(active).count == resourceCount else { return false }
        guard let first = nodes[0].manager?.core.document else { return false }
        return nodes.allSatisfy { $0.manager?.core.document.version == first.version }
    }

    var unsettled: String {
        nodes.indices.map { index in
            guard let manager = nodes[index].manager else { return "\(name(index)) is down" }
            return "\(name(index)) runs \(nodes[index].machine.active), document \(manager.core.document.version)"
        }.joined(separator: "; ")
    }

    /// After the ring has formed: everything where it belongs, within the bound, and lasting; then the same without clients.
    func settle() {
        let start = now
        guard let settled = waitUntilSettled(for: .seconds(2)) else { return }
        outcome.settlingTime = settled - start
        guard surviveFrozenDisk() else { return }
        if let outage = faultProfile.outage, !options.hasWatchdogs, !outlast(outage) { return }
        guard outlastBadMembers() else { return }
        isSending = false
        // A fence device that was slow may strike once more.
        guard waitUntilSettled(for: .seconds(1)) != nil else { return }
        let documents = nodes.compactMap { node in node.manager.map { (node: node.id, document: $0.core.document) } }
        violations += documentChecker.violations(documents, at: now)
    }

    /// A machine dies for good while nothing can fence it; once that is possible again, everything must come back.
    private func outlast(_ outage: FaultProfile.Outage) -> Bool {
        let mended = now + outage.duration
        deviceIsBrokenUntil = mended
        let victim = adversary.below(nodes.count)
        powerOff(victim)
        while now < mended {
            advance(to: min(mended, now + .milliseconds(300)))
            if outage.isBusy { askForChange((victim + 1) % nodes.count) }
        }
        traceWorld("the fence device works again")
        return waitUntilSettled(for: .seconds(1), or: .fencingGoesOn) != nil
    }

    /// Since when everything has been settled, as soon as that has lasted for some time; `nil` after too long a wait.
    func waitUntilSettled(for duration: Duration, or promise: Violation.Promise = .convergence) -> Instant? {
        let start = now
        let bound = Duration.seconds(30)
        var settledSince: Instant?
        while now - start < bound {
            advance(to: now + .milliseconds(100))
            if !isSettled { settledSince = nil }
            if isSettled, settledSince == nil { settledSince = now }
            if let settledSince, now - settledSince >= duration { return settledSince }
        }
        violations.append(.init(promise, at: now, "\(bound) after everything was mended: \(unsettled)"))
        return nil
    }
}
