internal import Basics
internal import JSONText
internal import Linux

/// The request that a joining host sends.
struct JoinRequest: Sendable, Equatable {
    /// The version of the join protocol. Increment it for incompatible changes.
    static let protocolVersion: Int64 = 1

    var version = lockstepVersion
    var name: String
    /// The addresses that the user chose, or else all addresses, the most likely first.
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
}

extension JoinRequest {
    /// Parses a request received from a joining host.
    ///
    /// - Throws: The refusal to send back if the request is malformed or from an incompatible version.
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

/// The reason why a host may not join, worded for the user on that host.
struct JoinRefusal: Error, Sendable, Equatable, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

/// A cluster node's reply to a joining host.
enum JoinAnswer: Sendable, Equatable {
    /// The cluster offers to add the host, which must confirm that it is ready first.
    ///
    /// The values are the files that the new node needs, the sender's time in seconds since the epoch, and the systemd
    /// units that start services which the cluster manages.
    case offer(NodeFiles, clock: Int64, units: [String] = [])
    /// All members have added the new node, so it may start.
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

/// The files that make a host a cluster node.
struct NodeFiles: Sendable, Equatable {
    /// The contents of corosync.conf(5).
    var configuration: String
    /// The cluster key, or `nil` if it is embedded in the configuration.
    var key: [UInt8]?
    /// The key for Pacemaker Remote connections, if there is a separate one.
    var remoteKey: [UInt8]?
}
