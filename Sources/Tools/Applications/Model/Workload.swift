package import Agents
internal import CIBReading

/// What an application runs.
package enum Workload: Equatable {
    /// The full name of a systemd unit.
    case unit(String)
    case command(String, user: String?, directory: String?)
    /// A podman container that exists on every node.
    case container(name: String, image: String)
    /// A podman container that is created at each start, and removed at each stop. It is named after its resource if
    /// `name` is `nil`.
    case image(String, name: String?, options: String?)

    /// The agent deletes anonymous volumes at each stop. With this option there are none, even if the image is replaced.
    private static let noImageVolumes = "--image-volume=ignore"

    /// Returns `nil` for any other agent, or if a required parameter is missing.
    init?(_ agent: AgentReference, _ parameters: [String: String]) {
        if agent.standard == .systemd {
            self = .unit(agent.unitName)
        } else if agent == .process, let command = parameters["command"] {
            self = .command(command, user: parameters["user"], directory: parameters["directory"])
        } else if agent == .podman, let image = parameters["image"] {
            if TextValue.isTrue(parameters["reuse"]), let name = parameters["name"] {
                self = .container(name: name, image: image)
            } else {
                let options = (parameters["run_opts"] ?? "").trimmingPrefix(Self.noImageVolumes).drop { $0 == " " }
                self = .image(image, name: parameters["name"], options: options.isEmpty ? nil : String(options))
            }
        } else {
            return nil
        }
    }

    package var agent: AgentReference {
        switch self {
        case .unit(let name):
            AgentReference(.systemd, name.hasSuffix(".service") ? String(name.dropLast(".service".count)) : name)
        case .command: .process
        case .container, .image: .podman
        }
    }

    /// The parameters of the agent. Those that are `nil` must not be set.
    package var parameters: KeyValuePairs<String, String?> {
        switch self {
        case .unit: [:]
        case .command(let line, let user, let directory): ["command": line, "user": user, "directory": directory]
        case .container(let name, let image): ["name": name, "image": image, "reuse": "true"]
        case .image(let image, let name, let options):
            ["image": image, "run_opts": Self.noImageVolumes + (options.map { " " + $0 } ?? ""), "name": name]
        }
    }

    /// The word for its kind, such as `unit`, and the unit, command line, container or image.
    package var identity: (kind: String, value: String) {
        switch self {
        case .unit(let name): ("unit", name)
        case .command(let line, _, _): ("command", line)
        case .container(let name, _): ("container", name)
        case .image(let image, _, _): ("image", image)
        }
    }

    package var unit: String? { if case .unit(let name) = self { name } else { nil } }
}
