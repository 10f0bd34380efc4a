package import Agents

/// What an application runs.
package enum Workload: Equatable {
    /// The full name of a systemd unit.
    case unit(String)
    case command(String, user: String?, directory: String?)
    /// A podman container that exists on every node.
    case container(String)
    /// A podman container that each start replaces with a new one.
    case image(String, name: String, options: String?)

    /// Whether its data may be in volumes, which podman mounts itself.
    package var hasVolumes: Bool {
        switch self {
        case .container, .image: true
        case .unit, .command: false
        }
    }

    /// Returns `nil` for any other agent, or if a required parameter is missing.
    init?(_ agent: AgentReference, _ parameters: [String: String]) {
        if agent.standard == .systemd {
            self = .unit(agent.unitName)
        } else if agent == .process, let command = parameters["command"] {
            self = .command(command, user: parameters["user"], directory: parameters["directory"])
        } else if agent == .container, let name = parameters["name"] {
            self =
                parameters["image"].map { .image($0, name: name, options: parameters["options"]) } ?? .container(name)
        } else {
            return nil
        }
    }

    package var agent: AgentReference {
        switch self {
        case .unit(let name):
            AgentReference(.systemd, name.hasSuffix(".service") ? String(name.dropLast(".service".count)) : name)
        case .command: .process
        case .container, .image: .container
        }
    }

    /// The parameters of the agent. Those that are `nil` must not be set.
    package var parameters: KeyValuePairs<String, String?> {
        switch self {
        case .unit: [:]
        case .command(let line, let user, let directory): ["command": line, "user": user, "directory": directory]
        case .container(let name): ["name": name]
        case .image(let image, let name, let options): ["image": image, "options": options, "name": name]
        }
    }

    /// The word for its kind, such as `unit`, and the unit, command line, container or image.
    package var identity: (kind: String, value: String) {
        switch self {
        case .unit(let name): ("unit", name)
        case .command(let line, _, _): ("command", line)
        case .container(let name): ("container", name)
        case .image(let image, _, _): ("image", image)
        }
    }

    package var containerName: String? {
        switch self {
        case .container(let name), .image(_, let name, _): name
        case .unit, .command: nil
        }
    }

    /// The volumes and paths on the host in which the run options let a container write.
    package var volumes: [String] {
        guard case .image(_, _, let options?) = self else { return [] }
        return ContainerMount.all(in: options, imageVolumes: []).filter(\.keepsData).compactMap(\.source)
    }

    package var unit: String? { if case .unit(let name) = self { name } else { nil } }
}
