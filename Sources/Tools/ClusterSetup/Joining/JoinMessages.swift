internal import JSONText
internal import NetworkAddresses
internal import ToolReports

/// What a machine says that wants to become a node.
struct JoinRequest: Sendable, Equatable {
    /// Raised when the two sides would not understand each other.
    static let protocolVersion: Int64 = 1

    var version = lockstepVersion
    var name: String
    /// Those that a person chose, or all, the likeliest first.
    var addresses: [InterfaceAddress]
    var isChosen: Bool

    var json: JSON {
        .object([
            "protocol": .integer(Self.protocolVersion), "version": .string(version), "name": .string(name),
            "chosen": .bool(isChosen),
            "addresses": .array(
                addresses.map {
                    .object([
                        "interface": .string($0.interface), "address": .string($0.address),
                        "prefix": .integer(Int64($0.prefixLength)),
                    ])
                }),
        ])
    }

    init(name: String, addresses: [InterfaceAddress], isChosen: Bool) {
        self.name = name
        self.addresses = addresses
        self.isChosen = isChosen
    }

    /// - Throws: what the machine is to be told.
    init(_ json: JSON) throws(JoinRefusal) {
        version = json["version"]?.string ?? "unknown"
        guard json["protocol"] == .integer(Self.protocolVersion) else {
            throw JoinRefusal(
                "the joining host runs Lockstep \(version), but the cluster runs \(lockstepVersion); install the same version"
            )
        }
        guard let name = json["name"]?.string, let list = json["addresses"]?.array, let chosen = json["chosen"]?.bool
        else {
            throw JoinRefusal("the join request is malformed")
        }
        self.name = name
        isChosen = chosen
        addresses = list.compactMap { entry in
            guard let address = entry["address"]?.string, case .integer(let prefix) = entry["prefix"] else {
                return nil
            }
            return InterfaceAddress(
                interface: entry["interface"]?.string ?? "", address: address, prefixLength: Int(clamping: prefix))
        }
    }
}

/// Why a machine does not become a node, in words for the person who sits at it.
struct JoinRefusal: Error, Sendable, Equatable, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

/// What a member answers.
enum JoinAnswer: Sendable, Equatable {
    /// What the new node needs, and which units of systemd the cluster runs. It is none yet: it says first that it can.
    case offer(NodeFiles, clock: Int64, units: [String] = [])
    /// All members know the new node: it may start.
    case welcome
    case refusal(String)

    var json: JSON {
        switch self {
        case .offer(let files, let clock, let units):
            .object([
                "configuration": .string(files.configuration), "key": files.key.map { JSON.string(HexText.text($0)) },
                "remote_key": files.remoteKey.map { JSON.string(HexText.text($0)) }, "clock": .integer(clock),
                "units": .array(units.map(JSON.string)),
            ])
        case .welcome: .object(["welcome": .bool(true)])
        case .refusal(let reason): .object(["refusal": .string(reason)])
        }
    }

    init?(_ json: JSON) {
        if let reason = json["refusal"]?.string {
            self = .refusal(reason)
        } else if json["welcome"]?.bool == true {
            self = .welcome
        } else if let configuration = json["configuration"]?.string, case .integer(let clock) = json["clock"] {
            let key = json["key"]?.string.flatMap(HexText.bytes)
            let remoteKey = json["remote_key"]?.string.flatMap(HexText.bytes)
            self = .offer(
                NodeFiles(configuration: configuration, key: key, remoteKey: remoteKey), clock: clock,
                units: (json["units"]?.array ?? []).compactMap(\.string))
        } else {
            return nil
        }
    }
}

/// What makes a machine a node of a cluster.
struct NodeFiles: Sendable, Equatable {
    /// corosync.conf(5).
    var configuration: String
    /// What the nodes share; `nil` when the configuration says it itself.
    var key: [UInt8]?
    /// What they share with the daemons of remote nodes, where that is another one.
    var remoteKey: [UInt8]?
}
