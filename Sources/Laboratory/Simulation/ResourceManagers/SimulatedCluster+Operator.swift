internal import APIMessages
internal import Basics
internal import CIB
internal import ResourceManager
internal import XMLTree

extension SimulatedCluster {
    /// The resources that may be active on only one node. For the promotable clone, that applies to its promoted role.
    var resources: [String] {
        (1...max(1, resourceCount)).map { "r\($0)" }
            + (site?.hasPromotableClone == true ? [MachineState.replicated] : [])
    }

    var hasFenceDevice: Bool { witness?.hasFenceDevice ?? !options.hasWatchdogs }

    func fenceDevice(delay: String) -> XMLElement {
        ConfigurationEdits.fenceDevice(
            hosts: nodes.indices.map(name), delay: delay, isForStorage: site?.fencesStorageOnly == true)
    }

    /// Returns the CIB that every node starts with.
    func initialDocument() -> CIBDocument? {
        guard var root = plainDocument()?.root, options.hasOperator else { return plainDocument() }
        let devices = hasFenceDevice ? [fenceDevice(delay: site?.fencingDelay ?? "0")] : []
        root.withChild("configuration") { configuration in
            configuration.withChild("nodes") {
                $0.children = nodes.indices.map { ConfigurationEdits.entry(of: named($0)) }
            }
            configuration.withChild("resources") {
                $0.children = devices + resources.map(ConfigurationEdits.definition)
            }
            configuration.withChild("constraints") { $0.children.append(ConfigurationEdits.connectivityPreference) }
            configuration.children.append(XMLElement("alerts", children: [OutageChecker.alert]))
            configuration.withChild("rsc_defaults") {
                $0.children.append(
                    ConfigurationEdits.defaults(failureTimeout: site?.failureTimeout, migrates: site?.hasGuests == true)
                )
            }
            // The simulated resources can do no harm without the storage.
            if site?.fencesStorageOnly == true {
                let risk = XMLElement(
                    "nvpair", ["id": "risks", "name": "acknowledged-risks", "value": "storage-fencing"])
                configuration.withChild("crm_config") { $0.children[0].children.append(risk) }
            }
            guard site?.limitsMigrations == true, options.selfTest != .hideMigrationLimit else { return }
            configuration.withChild("crm_config") {
                $0.children[0].children.append(
                    XMLElement("nvpair", ["id": "migration-limit", "name": "migration-limit", "value": "1"]))
            }
        }
        return try? CIBDocument(root)
    }

    private func plainDocument() -> CIBDocument? {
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
        let orderings = ConfigurationEdits.orderings(among: resources).map { $0.compact() }
        let text = """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">\
            <configuration><crm_config><cluster_property_set id="cib-bootstrap-options">\
            <nvpair id="stonith" name="stonith-enabled" value="true"/>\(options.reliesOnWatchdogs ? watchdog : "")\
            </cluster_property_set></crm_config><nodes>\(members.joined())</nodes>\
            <resources>\(hasFenceDevice ? device : "")\
            \(primitives.joined())</resources><constraints>\(orderings.joined())</constraints>\
            <rsc_defaults><meta_attributes id="defaults">\
            <nvpair id="retry" name="auto-retry" value="true"/></meta_attributes></rsc_defaults></configuration><status/></cib>
            """
        return try? CIBDocument(parsing: Array(text.utf8))
    }

    func scheduleOperator() {
        // A run on a broken network is several times as long as the others.
        let pause = generator.duration(in: .milliseconds(300)...(.milliseconds(1500)))
        schedule(.operatorActs, after: options.hasBrokenNetwork ? pause * 4 : pause)
    }

    /// Simulates an operator who changes the configuration on a random node.
    func actAsOperator() {
        guard isSending, changeCount < 20 else { return }
        defer { scheduleOperator() }
        askForChange(generator.below(nodes.count))
    }

    /// Simulates one of two operators who make frequent changes on different nodes.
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
        trace(node, "operator requests \(id)")
        feedManager(
            node,
            .clientRequested(
                RequestID(UInt64(changeCount)), .changeCIB([CIBChecker.marking(id)], expectedVersion: nil),
                by: ClientIdentity(user: "root", client: "simulator")))
    }

    func answered(_ request: RequestID, _ response: ClientResponse, by node: Int) {
        switch response {
        case .changed(let version, let isDurable, let diskFailures):
            frozenDisk?.answers[request] = diskFailures.map(\.node)
            trace(node, "acknowledges change-\(request) as \(version)\(isDurable ? "" : ", which may be lost")")
            if isDurable {
                // Without `wait_for_all`, either node of a two-node cluster can run alone, unaware of the other's
                // changes.
                if nodes.count > 2 || (waitsForAll && !options.isMild) || qnetd != nil || witness != nil {
                    cibChecker.changeAcknowledged("change-\(request)", at: now)
                }
            } else if diskFailures.isEmpty, mustBeDurable(by: node) {
                violations.append(
                    .init(
                        .honestAnswers, at: now,
                        "\(nodes[node].id) reports change-\(request) as not durable, although its ring has long been stable and quorate"
                    ))
            }
        case .refused(let failure): trace(node, "rejects change-\(request): \(failure)")
        case .status, .network, .fencingHistory, .elements, .document, .text, .done, .eventsWithoutOutput,
            .groupsRequired:
            break
        }
    }

    /// Returns whether `node` is required to report a configuration change as durable. That is the case if it has been
    /// in a stable majority partition for at least two seconds.
    private func mustBeDurable(by node: Int) -> Bool {
        guard let view = quorumChecker.view(of: nodes[node].id), view.isQuorate else { return false }
        // A response does not wait long for a hung disk.
        guard nodes.allSatisfy({ $0.diskHangsUntil < now + .seconds(-2) }) else { return false }
        // A peer that is shutting down stores no more changes, and may claim the witness until it has handed over.
        if witness != nil, nodes.contains(where: { $0.isAskedToStop && $0.manager == nil }) { return false }
        // A node with a new disk counts only if all nodes are present.
        let intactDiskCount = nodes.count { view.members.contains($0.id) && $0.storedLineage.isRemembered }
        let isMajority = view.members.count == nodes.count || intactDiskCount * 2 > nodes.count
        return isMajority && quorumChecker.ringAge(of: nodes[node].id, at: now) > .seconds(2)
            && view.members.allSatisfy { member in groundTruth.lastFaultEnd(member) < now + .seconds(-2) }
    }

    /// Whether every resource is running on exactly one node and all CIB replicas have the same version.
    var isSettled: Bool {
        guard nodes.allSatisfy({ $0.manager != nil }) else { return false }
        // `TruthChecker` knows which of the deleted resources may still run.
        let active = nodes.flatMap(\.machine.active).filter { !ConfigurationEdits.isRenamed($0) }
        let count = resourceCount + (site?.hasPromotableClone == true ? 1 : 0)
        guard active.count == count, Set(active).count == count else { return false }
        guard let first = nodes[0].manager?.core.document else { return false }
        return nodes.allSatisfy { $0.manager?.core.document.version == first.version }
    }

    var unsettled: String {
        nodes.indices.map { index in
            guard let manager = nodes[index].manager else { return "\(name(index)) is down" }
            return "\(name(index)) runs \(nodes[index].machine.active), CIB \(manager.core.document.version)"
        }.joined(separator: "; ")
    }

    /// Checks that the cluster recovers after all faults have been repaired: all resources must be running within a
    /// time limit, and stay running. It then runs any extra scenarios, stops the simulated operators, and checks that
    /// all nodes have the same CIB.
    func checkRecovery() {
        let start = now
        guard let settled = waitUntilSettled(for: .seconds(2)) else { return }
        outcome.settlingTime = settled - start
        guard waitForFenceDevice(), surviveCrash(), surviveLossWithWitness(), surviveFrozenDisk() else { return }
        if let outage = faultProfile.outage, !options.reliesOnWatchdogs, !surviveOutage(outage) { return }
        guard waitForFenceDevice(), surviveFaultyMembers() else { return }
        isSending = false
        // A slow fence device may still fence a node.
        guard waitUntilSettled(for: .seconds(1)) != nil else { return }
        checkReplicas()
        ais?.finish()
    }

    /// Lets a slow fence device finish its earlier orders, which would take a second node out of the next scenario.
    private func waitForFenceDevice() -> Bool {
        guard deviceIsBusyUntil > now else { return true }
        advance(to: deviceIsBusyUntil + .seconds(3))
        return waitUntilSettled(for: .seconds(2)) != nil
    }

    /// Checks that all nodes have the same CIB, with every change that was acknowledged.
    func checkReplicas() {
        let documents = nodes.compactMap { node in node.manager.map { (node: node.id, document: $0.core.document) } }
        violations += cibChecker.violations(documents, at: now)
        checkPredictionsOfMembers()
    }

    /// Powers off a node while the fence device is broken. The cluster must recover fully once the device works again.
    private func surviveOutage(_ outage: FaultProfile.Outage) -> Bool {
        let repairTime = now + outage.duration
        deviceIsBrokenUntil = repairTime
        let victim = adversary.below(nodes.count)
        powerOff(victim)
        while now < repairTime {
            advance(to: min(repairTime, now + .milliseconds(300)))
            if outage.isBusy { askForChange((victim + 1) % nodes.count) }
        }
        traceCluster("the fence device works again")
        return waitUntilSettled(for: .seconds(1), or: .fencingIsRetried) != nil
    }

    /// Waits until the cluster has been stable for `duration` and returns when it became stable. On timeout, reports a
    /// violation and returns `nil`.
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
        violations.append(.init(promise, at: now, "not stable \(bound) after all faults were repaired: \(unsettled)"))
        return nil
    }
}
