package import ClusterTypes
package import JSONText

/// One message for the administrators. docs/how-to/alerts.md describes its fields.
package struct Notice: Sendable, Equatable {
    /// Chat services limit the length of a message, so the text lists only this many failures and resources.
    private static let lineLimit = 15
    private static let timeFormat = "%Y-%m-%dT%H:%M:%S%z"

    package let id: String
    /// The message in one line.
    package let subject: String
    /// What a webhook receives.
    package let json: JSON

    /// Creates the message of `crm notify test`.
    package init(testFrom node: String, clusterName: String, clock: CivilClock) {
        id = "\(clock.now.seconds).\(clock.now.nanoseconds).\(node)"
        subject = Self.subject("Test message from \(node)", in: clusterName)
        json = .object([
            "id": .string(id), "incident": .string(id), "state": .string("test"), "cluster": .string(clusterName),
            "began": .string(clock.text(format: Self.timeFormat)), "subject": .string(subject),
            "text": .string("\(subject)\n\nMessages about incidents will arrive in the same way."),
            "failures": .array([]), "resources": .array([]),
        ])
    }

    init(
        id: String, about incident: Incident, state: IncidentState, _ reader: OutageReader, in context: IncidentContext
    ) {
        let ongoing = Dictionary(reader.outages.map { ($0.resource, context.now - $0.begin) }) { $1 }
        let impacts = incident.downtimes.map { resource, ended in
            Impact(
                resource: resource, nodes: reader.nodes(of: resource), seconds: ended + (ongoing[resource] ?? 0),
                isWanted: context.isWanted(resource))
        }.sorted { ($0.nodes.isEmpty ? 0 : 1, $0.resource) < ($1.nodes.isEmpty ? 0 : 1, $1.resource) }
        let outputs = incident.failures.map { failure -> String? in
            guard case .resourceFailed(let resource, _) = failure.kind else { return nil }
            return context.output(resource, failure.node).map { String($0.suffix(1500)) }
        }
        let began = CivilClock(
            now: WallTime(seconds: context.clock.now.seconds - Int64(context.now - incident.begin)),
            offset: context.clock.offset)
        let headline = "\(incident.failures.first?.summary ?? ""); \(Self.outcome(state, impacts))"
        self.id = id
        subject = Self.subject(headline, in: context.clusterName)

        var paragraphs = [subject, Self.lines(incident.failures.map(\.sentence)), Self.lines(impacts.map(\.sentence))]
        if let (failure, output) = zip(incident.failures, outputs).first(where: { $1?.isEmpty == false }) {
            paragraphs.append("The last output of \(failure.resource ?? "") on \(failure.node):\n\(output ?? "")")
        }
        if !context.isQuorate { paragraphs.append("The nodes that send this have no quorum. Others may be running.") }
        paragraphs.append("The incident began at \(began.text(format: "%Y-%m-%d %H:%M:%S %z")). \(state.outlook)")
        json = .object([
            "id": .string(id), "incident": .string(incident.id ?? id), "state": .string(state.rawValue),
            "cluster": .string(context.clusterName), "began": .string(began.text(format: Self.timeFormat)),
            "subject": .string(subject), "text": .string(paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n")),
            "failures": .array(zip(incident.failures, outputs).map { $0.json(output: $1) }),
            "resources": .array(impacts.map(\.json)),
        ])
    }

    private static func subject(_ headline: String, in cluster: String) -> String {
        cluster.isEmpty ? headline : "[\(cluster)] \(headline)"
    }

    private static func outcome(_ state: IncidentState, _ impacts: [Impact]) -> String {
        let missing = impacts.filter { $0.nodes.isEmpty && ($0.isWanted || state != .down) }.map(\.resource)
        let names = missing.count > 3 ? "\(missing.count) resources" : missing.joined(separator: ", ")
        let verb = missing.count == 1 ? "is" : "are"
        switch state {
        case .down: return missing.isEmpty ? "quorum is lost" : "\(names) \(verb) DOWN"
        case .unstable: return "recovered, but this keeps happening"
        case .over where !missing.isEmpty: return "\(names) \(verb) not running"
        case .over:
            guard let longest = impacts.map(\.seconds).max(), longest > 0 else { return "no service was interrupted" }
            return "recovered after \(Outage.text(seconds: longest))"
        }
    }

    private static func lines(_ all: [String]) -> String {
        let rest = all.count > lineLimit ? ["And \(all.count - lineLimit) more."] : []
        return (all.prefix(lineLimit) + rest).joined(separator: "\n")
    }
}

/// What an incident has meant for one resource.
private struct Impact {
    let resource: String
    let nodes: [String]
    let seconds: Double
    let isWanted: Bool

    var sentence: String {
        let time = Outage.text(seconds: seconds)
        guard nodes.isEmpty else {
            let place = "\(resource) runs on \(nodes.joined(separator: ", "))"
            return seconds > 0 ? "\(place). It was down for \(time)." : "\(place)."
        }
        guard isWanted else { return "\(resource) has been disabled or deleted." }
        return seconds > 0 ? "\(resource) has been down for \(time)." : "\(resource) is not running."
    }

    var json: JSON {
        .object([
            "id": .string(resource), "nodes": .array(nodes.map(JSON.string)),
            "down_seconds": .number((seconds * 1000).rounded() / 1000),
        ])
    }
}

extension Failure {
    fileprivate var sentence: String {
        summary + (count > 1 ? " (\(count) times)" : "") + (reason.isEmpty ? "." : ": \(reason)")
    }

    fileprivate func json(output: String?) -> JSON {
        let name =
            switch kind {
            case .resourceFailed: "resource-failed"
            case .nodeLost: "node-lost"
            case .nodeFenced: "node-fenced"
            case .fencingFailed: "fencing-failed"
            case .linkDown: "link-down"
            }
        return .object([
            "kind": .string(name), "node": .string(node), "resource": resource.map(JSON.string),
            "reason": .string(reason), "count": .integer(Int64(count)), "output": output.map(JSON.string),
        ])
    }
}

extension IncidentState {
    fileprivate var outlook: String {
        switch self {
        case .down: "Another message will follow when it is over. To see what is wrong, run: crm status"
        case .unstable:
            "Further failures will be summarized once there has been none for "
                + "\(Int(Incident.quietTimeIfUnstable) / 60) minutes."
        case .over: "For details, run: crm history outages"
        }
    }
}
