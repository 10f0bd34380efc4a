internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import Incidents
internal import JSONText
internal import ResourceManager
internal import XMLTree

/// Compares the outages that the daemons record, and the notifications that they send, with what a client would have seen.
///
/// At any time, an outage that a node is sure of must really have happened, and a quiet cluster must know of every service
/// that is down. Once everything is repaired, no outage may be left open, and the last word must not be "down". One more
/// outage is then caused, which must be recorded and reported exactly.
final class OutageChecker {
    private struct Message {
        let node: Int
        let incarnation: UInt32
        let json: JSON

        var state: String { json["state"]?.string ?? "" }

        func entry(for resource: String) -> JSON? { json["resources"]?.array?.first { $0["id"]?.string == resource } }
    }

    /// The recipient in the initial configuration.
    static let alert = XMLElement(
        "alert", ["id": "notify", "path": NoticeRecipient.path],
        children: [XMLElement("recipient", ["id": "notify-hook", "value": "http://receiver"])])

    /// Longer than a monitor's interval.
    private static let detectionTime = Duration.seconds(5)

    private unowned let cluster: SimulatedCluster
    /// For each resource, when it was last not serving clients, and since when.
    private var interruptions: [String: (begin: Instant, end: Instant?)] = [:]
    /// For each node and resource, the operation that has failed there and has not been followed by a success. The
    /// resource may run, but no client can rely on that.
    private var failures: [Int: [String: String]] = [:]
    /// For each resource, since when it has been down in a quiet cluster that should run it.
    private var missingSince: [String: Instant] = [:]
    private var histories: [Int: (incarnation: UInt32, history: OutageHistory)] = [:]
    private var messages: [Message] = []

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    private func fail(_ text: String) { cluster.violations.append(.init(.trueOutages, at: cluster.now, text)) }

    // MARK: - At any time

    func begin() {
        cluster.schedule(.application { [unowned self] in begin() }, after: .milliseconds(500))
        checkThatOutagesAreKnown()
    }

    /// Takes the effects of a resource manager, after they have been performed.
    func saw(_ effects: [ResourceManagerNode.Effect], on node: Int) {
        lookAtServices()
        for effect in effects {
            switch effect {
            case .publish(let event): note(event.kind, on: node)
            case .runAgent(.alert, let invocation):
                guard let notice = (try? JSON(parsing: invocation.standardInput))?["notice"] else { continue }
                cluster.trace(node, "sends the notification: \(notice["subject"]?.string ?? "")")
                messages.append(Message(node: node, incarnation: cluster.nodes[node].incarnation, json: notice))
            default: break
            }
        }
    }

    /// Notes an agent's wrong answer. Only a client could tell that from a short interruption.
    func agentWasWrong(about resource: String) {
        if interruptions[resource]?.end != nil { interruptions[resource] = (cluster.now, cluster.now) }
    }

    /// Notes that a monitor has found the resource working. No event says so if it has failed before.
    func monitorPassed(_ resource: String, on node: Int) {
        guard let failure = failures[node]?[resource], !failure.hasSuffix("_0") else { return }
        failures[node]?[resource] = nil
        lookAtServices()
    }

    private func lookAtServices() {
        for resource in cluster.resources {
            let isServed = cluster.nodes.indices.contains { node in
                let machine = cluster.nodes[node].machine
                return machine.runs(resource) && machine.holds(resource) && !machine.actions.concern(resource)
                    && failures[node]?[resource] == nil
            }
            if isServed {
                if let last = interruptions[resource], last.end == nil { interruptions[resource]?.end = cluster.now }
            } else if interruptions[resource].map({ $0.end != nil }) ?? true {
                interruptions[resource] = (cluster.now, nil)
            }
        }
    }

    private func note(_ event: ClusterEvent.Kind, on node: Int) {
        if case .actionFinished(let operation, let resource, cluster.name(node), let code, _, _) = event {
            // A probe that has missed the resource is believed until the next result, which a maintenance delays.
            let isAbsent =
                code == 7 && operation == "\(resource)_monitor_0" && !cluster.nodes[node].machine.runs(resource)
            if ![0, 8].contains(code), !isAbsent {
                failures[node, default: [:]][resource] = operation
            } else if operation.hasSuffix("_0") || failures[node]?[resource] == operation {
                failures[node]?[resource] = nil
            }
        }
        guard case .outage(let event) = event, !event.outage.isFenceDevice else { return }
        if cluster.options.selfTest == .hideOutages { return }
        let (outage, incarnation) = (event.outage, cluster.nodes[node].incarnation)
        if histories[node]?.incarnation != incarnation { histories[node] = (incarnation, OutageHistory()) }
        histories[node]?.history.add(event)
        guard outage.isOver, outage.certainty != .unconfirmed, let end = interruptions[outage.resource]?.end else {
            return
        }
        // A node learns of everything late if it is paused, or its packets are delayed.
        let delay = max(.zero, cluster.groundTruth.lastFaultEnd(cluster.nodes[node].id) - end) + .seconds(2)
        if end + delay + .seconds(outage.seconds) < cluster.now {
            fail(
                "\(cluster.name(node)) says that \(outage.resource) \(outage.lengthText), because \(outage.reason), "
                    + "but it has been running since \(end) ms")
        }
    }

    private func checkThatOutagesAreKnown() {
        for resource in cluster.resources {
            guard cluster.nodes.allSatisfy({ !$0.machine.runs(resource) }), isQuiet, shouldRun(resource) else {
                missingSince[resource] = nil
                continue
            }
            let since = missingSince[resource] ?? cluster.now
            missingSince[resource] = since
            guard cluster.now - since > Self.detectionTime else { continue }
            for node in cluster.nodes.indices {
                let isShown = cluster.nodes[node].manager?.core.status.outages[resource] == .down
                if isShown, outages(on: node).contains(where: { $0.resource == resource && !$0.isOver }) { continue }
                fail("\(resource) has been down since \(since) ms, but \(cluster.name(node)) does not say so")
                missingSince[resource] = nil
            }
        }
    }

    private var isQuiet: Bool {
        cluster.isAgreed
            && cluster.nodes.indices.allSatisfy {
                cluster.isAwake($0) && cluster.nodes[$0].manager?.core.status.activity == .idle
                    && cluster.nodes[$0].manager?.core.document.version.epoch
                        == cluster.nodes[0].manager?.core.document.version.epoch
            }
    }

    /// Whether nothing in the CIB can be a reason for the resource not to run.
    private func shouldRun(_ resource: String) -> Bool {
        guard let root = cluster.nodes[0].manager?.core.document.root,
            let definition = root.child("configuration")?.child("resources")?.children.first(where: {
                $0.firstDescendant(id: resource) != nil || $0.id == resource
            })
        else { return false }
        var isExcused = false
        root.forEachDescendant {
            if ["maintenance", "maintenance-mode", "stop-all-resources"].contains($0["name"]), $0["value"] == "true" {
                isExcused = true
            }
        }
        if cluster.nodes.indices.contains(where: { lacksAgent(resource, on: $0) }) { return false }
        definition.forEachDescendant {
            if $0["name"] == "is-managed" && $0["value"] == "false" { isExcused = true }
            if $0["name"] == "target-role" && ["Stopped", "Unpromoted"].contains($0["value"]) { isExcused = true }
        }
        return !isExcused
    }

    /// guarantees.md: a resource keeps its last known state while its agent cannot be run. If an action has failed for that
    /// reason, it does so until a cleanup.
    private func lacksAgent(_ resource: String, on node: Int) -> Bool {
        guard let document = cluster.nodes[0].manager?.core.document,
            let history = document.history(of: resource, onNode: cluster.nodes[node].id.description)?.operations,
            let failure = history.last(where: { $0.status == .notInstalled && $0.isKnownToRun })
        else { return false }
        return failure.name != "monitor" || cluster.wrongAgents.answer(of: resource, on: node, at: cluster.now) != nil
    }

    /// Returns what a node's present daemon has recorded.
    private func outages(on node: Int) -> [Outage] {
        histories[node].flatMap { $0.incarnation == cluster.nodes[node].incarnation ? $0.history.outages : nil } ?? []
    }

    // MARK: - After the repair

    /// Call this when every resource runs and the cluster is stable.
    func finish(client: OperatorClient) {
        guard waitForQuiet(.seconds(2)) else { return }
        checkThatNothingIsLeftOpen()
        // A resource that has outlived a storage fencing counts as down here, but its monitor passes.
        guard let resource = cluster.resources.first,
            let host = cluster.nodes.firstIndex(where: { $0.machine.runs(resource) && $0.machine.holds(resource) })
        else { return }
        let (counts, sent) = (cluster.nodes.indices.map { outages(on: $0).count }, messages.count)
        let start = cluster.now
        // A message about an outage that lasts takes half a minute, so only some runs wait for it.
        let isLasting = cluster.options.seed.isMultiple(of: 8)
        if isLasting {
            let bans = cluster.nodes.indices.map {
                ConfigurationEdits.locate(resource, on: cluster.name($0), isBan: true)
            }
            client.change(bans, on: host)
            cluster.advance(to: start + .seconds(37))
            client.change([ConfigurationEdits.clear(resource)], on: host)
        } else {
            cluster.trace(host, "\(resource) fails")
            cluster.nodes[host].machine.deactivate(resource)
            lookAtServices()
            cluster.scheduleForManager(host, .input(.resourceChanged(.init(resource, reason: "its process exited"))))
        }
        guard waitForQuiet(.seconds(5)), let (begin, end) = interruptions[resource], let end else { return }
        let length = (end - begin) / .seconds(1)
        for node in cluster.nodes.indices {
            // A ban changes the load of the nodes, so other resources may move too.
            let new = outages(on: node).dropFirst(counts[node]).filter { !isLasting || $0.resource == resource }
            let shortest = length * 0.98 - 0.5
            guard new.count == 1, let outage = new.first, outage.resource == resource, outage.isMeasuredRecovery,
                (shortest...length * 1.02 + 0.5).contains(outage.seconds)
            else { return fail("\(resource) was down for \(length) s, but \(cluster.name(node)) has recorded \(new)") }
        }
        checkThatNothingIsLeftOpen()
        // Failures that keep happening are summarized later.
        // The recipient is lost if all nodes have crashed before storing their first configuration.
        guard client.document(on: host)?.configuration.firstDescendant(id: "notify") != nil,
            !messages.contains(where: { $0.state == "unstable" })
        else { return }
        let states = messages.dropFirst(sent).filter { $0.entry(for: resource) != nil }.map(\.state)
        if states != (isLasting ? ["down", "over"] : ["over"]) {
            fail("\(resource) was down for \(length) s, but the notifications about it were \(states)")
        }
    }

    /// Waits until everything runs and the messages about it are due. Returns `false` after a violation.
    private func waitForQuiet(_ time: Duration) -> Bool {
        guard cluster.waitUntilSettled(for: time) != nil else { return false }
        lookAtServices()
        return true
    }

    private func checkThatNothingIsLeftOpen() {
        for node in cluster.nodes.indices {
            let shown =
                cluster.nodes[node].manager?.core.status.outages.filter { $0.value != .harmless }.map(\.key) ?? []
            if let resource = (outages(on: node).filter { !$0.isOver }.map(\.resource) + shown).min() {
                fail("\(resource) is running, but \(cluster.name(node)) says that it is down")
            }
        }
        // Messages are kept in memory, so only a daemon that is still running owes another one.
        for resource in cluster.resources {
            guard let last = messages.last(where: { $0.entry(for: resource) != nil }), last.state == "down",
                messages.last(where: { $0.json["incident"] == last.json["incident"] })?.state == "down",
                last.entry(for: resource)?["nodes"]?.array?.isEmpty == true,
                cluster.nodes[last.node].incarnation == last.incarnation
            else { continue }
            fail("\(resource) is running, but the last notification about it is: \(last.json["subject"]?.string ?? "")")
        }
    }
}
