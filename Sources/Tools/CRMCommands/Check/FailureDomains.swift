internal import Basics
internal import CommandSession
internal import Scheduler
internal import ToolSupport

/// The nodes that have the same value of a node attribute such as `rack`, and so may fail together.
struct FailureDomain: Equatable {
    var attribute: String
    var value: String
    var nodes: [String]

    var name: String { "\(attribute)=\(value)" }
}

/// The failure domains of a cluster. Values that differ only in case are the same domain, as in the scheduler.
struct FailureDomains {
    private let status: ClusterStatus

    /// - Parameter status: A status with details, because only that has the node attributes.
    init(_ status: ClusterStatus) { self.status = status }

    /// Returns the IDs of the clones and bundles that have `spread-over`, with the attribute that each names.
    static func spreadResources(in status: ClusterStatus) -> [(id: String, attribute: String)] {
        status.resources.compactMap { resource in
            switch resource.kind {
            case .clone, .bundle: resource.meta["spread-over"].flatMap { $0.isEmpty ? nil : (resource.name, $0) }
            case .primitive, .group: nil
            }
        }
    }

    /// Returns the domains of an attribute, sorted by value.
    func domains(of attribute: String) -> [FailureDomain] {
        var found: [String: FailureDomain] = [:]
        for node in status.nodes {
            guard let value = node.attributes.first(where: { $0.name == attribute })?.value else { continue }
            found[value.lowercased(), default: FailureDomain(attribute: attribute, value: value, nodes: [])]
                .nodes.append(node.name)
        }
        return found.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Returns the domains that an argument names: one for `ATTRIBUTE=VALUE`, and all for `ATTRIBUTE=`.
    ///
    /// - Throws: `CommandFailure.noSuchObject` if no node has the attribute or the value.
    func domains(named argument: String) throws(CommandFailure) -> [FailureDomain] {
        let attribute = String(argument.prefix { $0 != "=" })
        let value = String(argument.dropFirst(attribute.count + 1))
        let all = domains(of: attribute)
        guard !all.isEmpty else {
            throw .noSuchObject(
                "no node has the attribute \"\(attribute)\"", advice: suggestion(for: attribute, among: attributeNames))
        }
        let found = all.filter { value.isEmpty || $0.value.lowercased() == value.lowercased() }
        guard !found.isEmpty else {
            throw .noSuchObject(
                "no node has \(argument)", advice: "The values are \(list(all.map(\.value), last: "and")).")
        }
        return found
    }

    /// Returns a warning for each `spread-over` that names an attribute which some nodes lack.
    func warnings(programName: String) -> [String] {
        Self.spreadResources(in: status).compactMap { id, attribute in
            let labeled = domains(of: attribute).flatMap(\.nodes)
            let others = status.nodes.filter { $0.kind == .member && !labeled.contains($0.name) }.map(\.name)
            guard let first = others.first else { return nil }
            let problem =
                labeled.isEmpty
                ? "\(id) is not spread, because no node has the attribute \"\(attribute)\"."
                : "\(id) is spread over \(attribute), but that attribute is not set on \(list(others, last: "and"))."
            return "\(problem) To set it, run: \(programName) node attribute \(first) set \(attribute) VALUE"
        }
    }

    private var attributeNames: [String] { status.nodes.flatMap { $0.attributes.map(\.name) }.uniqued }
}

extension ClusterSnapshot {
    /// The failure domains. This reads the status again, so avoid it unless they are needed.
    var failureDomains: FailureDomains {
        var detailed = input
        detailed.options.reportsDetails = true
        return FailureDomains(readClusterStatus(detailed))
    }
}
