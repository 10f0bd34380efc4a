package import JSONText

/// Finds resource outages in a sequence of cluster events.
///
/// A promotable resource is up only while an instance is promoted. Tracking starts when an event first shows the
/// resource running.
package struct OutageReader: Sendable {
    private struct Service {
        var active: Set<String> = []
        var promoted: Set<String> = []
        var isPromotable = false
        /// The start time of the last start, stop, promote or demote operation, by node.
        var begun: [String: Double] = [:]
        /// The index in `outages` of the ongoing outage.
        var outage: Int?

        var isUp: Bool { isPromotable ? !promoted.isEmpty : !active.isEmpty }
    }

    /// The outages, sorted by start time.
    package private(set) var outages: [Outage] = []
    private var services: [String: Service] = [:]
    /// The time when the current Totem ring (cluster membership) formed, and the last time that the previous ring was
    /// known to work.
    private var lastRing: (formed: Double, worked: Double)?

    package init() {}

    /// Takes an event of the cluster's timeline, with its time in seconds.
    package mutating func note(_ name: String, _ fields: JSON, at time: Double) {
        func field(_ name: String) -> String { fields[name]?.string ?? "" }
        switch name {
        case "daemon-started": forget()
        case "configuration-adopted": learn((fields["active"]?.array ?? []).compactMap(\.string))
        case "ring-formed":
            let interruption = Double(fields["interruption_ms"]?.integer ?? 0) / 1000
            lastRing = (time, time - interruption)
        case "node-lost": lose(field("node"), evidence: fields["evidence"]?.string, at: time)
        case "quorum-changed" where fields["quorate"]?.bool == true:
            for index in outages.indices where !outages[index].isOver {
                outages[index].reach(.quorate, at: time)
            }
        case "fencing-succeeded" where field("action") != "on": fence(field("target"), at: time)
        case "action-started": begin(field("operation"), field("resource"), field("node"), at: time)
        case "action-finished":
            let code = fields["code"]?.integer ?? -1
            finish(field("operation"), field("resource"), field("node"), code, at: time)
        case "resource-failed": fail(field("resource"), on: field("node"), at: time)
        default: break
        }
    }

    /// Returns the nodes on which a resource is up.
    func nodes(of resource: String) -> [String] {
        services[resource].map { ($0.isPromotable ? $0.promoted : $0.active).sorted() } ?? []
    }

    func resources(on node: String) -> [String] { services.filter { $0.value.active.contains(node) }.keys.sorted() }

    mutating func fail(_ resource: String, on node: String, at time: Double) {
        change(resource, .failed(on: node), from: time, at: time) { service in
            service.active.remove(node)
            service.promoted.remove(node)
        }
    }

    /// Removes and returns the outages that are over, so that a reader that runs for years does not grow.
    mutating func removeEnded() -> [Outage] {
        let ended = outages.filter(\.isOver)
        if ended.isEmpty { return [] }
        outages.removeAll(where: \.isOver)
        for (index, outage) in outages.enumerated() { services[outage.resource]?.outage = index }
        return ended
    }

    /// Replaces the states of all resources after events were missed. `places` has phrases such as `web on n1`.
    mutating func replace(_ places: [String], at time: Double) {
        var present = OutageReader()
        present.learn(places)
        for resource in Set(services.keys).union(present.services.keys).sorted() {
            let new = present.services[resource, default: Service()]
            change(resource, .stopped(on: nodes(of: resource).first ?? ""), from: time, at: time) { service in
                (service.active, service.promoted) = (new.active, new.promoted)
                if new.isPromotable { service.isPromotable = true }
            }
        }
    }

    /// Discards the tracked resource states after this node was down, because it missed the events of that period.
    private mutating func forget() {
        services = [:]
        outages.removeAll { !$0.isOver }
        lastRing = nil
    }

    /// Records where resources are running, from phrases such as `web on n1` or `db promoted on n1`. Resources that are
    /// already tracked are skipped.
    private mutating func learn(_ places: [String]) {
        let known = Set(services.keys)
        for words in places.map({ $0.split(separator: " ").map(String.init) }) {
            guard let resource = words.first, let node = words.last, words.count > 2, !known.contains(resource) else {
                continue
            }
            services[resource, default: Service()].active.insert(node)
            guard words[1] == "promoted" else { continue }
            services[resource]?.isPromotable = true
            services[resource]?.promoted.insert(node)
        }
    }

    private mutating func lose(_ node: String, evidence: String?, at time: Double) {
        // The ring that detected the loss formed moments earlier. An older ring is unrelated.
        let begin = lastRing.flatMap { time - $0.formed < 5 ? $0.worked : nil } ?? time
        let first = outages.count
        defer { for index in first..<outages.count { outages[index].evidence = evidence } }
        for resource in services.keys.sorted() {
            change(resource, .nodeLost(node), from: begin, at: time) { service in
                service.active.remove(node)
                service.promoted.remove(node)
            }
        }
    }

    private mutating func fence(_ node: String, at time: Double) {
        // A remote node, or a member that is fenced while it still answers, has not been reported as lost.
        if !resources(on: node).isEmpty { lose(node, evidence: nil, at: time) }
        for index in outages.indices where !outages[index].isOver && outages[index].cause == .nodeLost(node) {
            outages[index].reach(.fenced(node), at: time)
        }
    }

    private mutating func begin(_ operation: String, _ resource: String, _ node: String, at time: Double) {
        services[resource]?.begun[node] = time
        guard let outage = services[resource]?.outage, Self.action(operation, of: resource) == "start" else { return }
        outages[outage].reach(.startBegan, at: time)
    }

    private mutating func finish(
        _ operation: String, _ resource: String, _ node: String, _ code: Int64, at time: Double
    ) {
        let action = Self.action(operation, of: resource)
        let begun = services[resource]?.begun[node] ?? time
        switch (action, code) {
        case ("start", 0), ("migrate_from", 0), ("monitor", 0), ("monitor", 190):
            change(resource, .stopped(on: node), from: begun, at: time) { $0.active.insert(node) }
        case ("promote", 0), ("monitor", 8), ("monitor", 191):
            change(resource, .stopped(on: node), from: begun, at: time) { service in
                service.isPromotable = true
                service.active.insert(node)
                service.promoted.insert(node)
            }
        case ("monitor", 7) where operation.hasSuffix("_0") && services[resource]?.active.contains(node) == true:
            fail(resource, on: node, at: time)
        case ("demote", 0):
            change(resource, .stopped(on: node), from: begun, at: time) { service in
                service.isPromotable = true
                service.promoted.remove(node)
            }
        case ("stop", 0):
            if let outage = services[resource]?.outage { outages[outage].reach(.stopped(on: node), at: time) }
            change(resource, .stopped(on: node), from: begun, at: time) { service in
                service.active.remove(node)
                service.promoted.remove(node)
            }
        default: break
        }
    }

    /// Applies `edit` to a resource's tracked state. Opens an outage if that takes the resource down, and closes the
    /// outage if it brings the resource back up.
    ///
    /// - Parameters:
    ///   - cause: The cause to record for a new outage.
    ///   - begin: The start time to record for a new outage.
    ///   - time: The time of the event being processed.
    private mutating func change(
        _ resource: String, _ cause: Outage.Cause, from begin: Double, at time: Double, _ edit: (inout Service) -> Void
    ) {
        var service = services[resource, default: Service()]
        let wasUp = service.isUp
        edit(&service)
        if wasUp, !service.isUp {
            service.outage = outages.count
            var outage = Outage(resource: resource, cause: cause, begin: begin)
            if case .stopped(let node) = cause {
                outage.reach(.stopped(on: node), at: time)
            } else {
                outage.reach(.noticed, at: time)
            }
            outages.append(outage)
        } else if service.isUp, let outage = service.outage {
            let node = (service.isPromotable ? service.promoted : service.active).sorted().first ?? ""
            outages[outage].reach(.runs(on: node), at: time)
            outages[outage].isOver = true
            service.outage = nil
        }
        services[resource] = service
    }

    /// Extracts the action from an operation key: `start` from `web_start_0`.
    private static func action(_ operation: String, of resource: String) -> String {
        let rest = operation.hasPrefix(resource + "_") ? operation.dropFirst(resource.count + 1) : operation[...]
        return String(rest.prefix(upTo: rest.lastIndex(of: "_") ?? rest.endIndex))
    }
}
