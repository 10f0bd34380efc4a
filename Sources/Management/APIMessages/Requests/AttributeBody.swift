internal import Basics
internal import JSONText

/// Reads and writes the bodies of requests that set a node attribute or a secret.
enum AttributeBody {
    static func read(_ body: [UInt8], node: String) throws(RouteFailure) -> NodeAttributeChange {
        let json = try JSON(requestBody: body)
        guard let name = json["name"]?.string, !name.isEmpty else {
            throw .invalid("the request body is missing the attribute \"name\"")
        }
        let lifetime = json["lifetime"]?.string ?? "forever"
        guard let lifetime = NodeAttributeChange.Lifetime(rawValue: lifetime) else {
            throw .invalid("lifetime \"\(lifetime)\": expected forever or reboot")
        }
        var change = NodeAttributeChange(node: node, name: name, value: try value(json), lifetime: lifetime)
        let part = json["part"]?.string ?? "value"
        guard let part = NodeAttributeChange.Part(rawValue: part) else {
            throw .invalid("part \"\(part)\": expected value, delay, both or refresh")
        }
        change.part = part
        switch json["delay_ms"] {
        case nil: break
        case .integer(let number) where (0...Int64(UInt32.max)).contains(number): change.delay = .milliseconds(number)
        default: throw .invalid("\"delay_ms\": expected a number of milliseconds from 0 to \(UInt32.max)")
        }
        change.isPrivate = json["private"]?.bool ?? false
        change.set = json["set"]?.string
        change.isUtilization = json["utilization"]?.bool ?? false
        change.allowsUnknownNode = json["stranger"]?.bool ?? false
        let isPlain = part == .value && change.delay == nil && !change.isPrivate
        guard lifetime == .reboot || isPlain && !change.isUtilization else {
            throw .invalid("dampened, private and utilization attributes require \"lifetime\": \"reboot\"")
        }
        return change
    }

    static func json(_ change: NodeAttributeChange) -> JSON {
        .object([
            "name": .string(change.name), "value": change.value.map(JSON.string) ?? .null,
            "lifetime": .string(change.lifetime.rawValue),
            "part": change.part == .value ? nil : .string(change.part.rawValue),
            "delay_ms": change.delay.map { .integer($0.milliseconds) }, "private": change.isPrivate ? .bool(true) : nil,
            "utilization": change.isUtilization ? .bool(true) : nil,
            "stranger": change.allowsUnknownNode ? .bool(true) : nil, "set": change.set.map(JSON.string),
        ])
    }

    /// Parses the body of a request that sets or deletes a secret resource parameter.
    static func readSecret(_ body: [UInt8]) throws(RouteFailure) -> ClientRequest {
        let json = try JSON(requestBody: body)
        guard let resource = json["resource"]?.string, let parameter = json["parameter"]?.string else {
            throw .invalid("the request body must contain \"resource\" and \"parameter\"")
        }
        return .setSecret(resource: resource, parameter: parameter, value: try value(json))
    }

    private static func value(_ json: JSON) throws(RouteFailure) -> String? {
        switch json["value"] {
        case .string(let text): text
        case .integer(let number): String(number)
        case .bool(let flag): flag ? "true" : "false"
        case .null: nil
        default: throw .invalid("\"value\" is missing: expected a string, or null to remove the attribute")
        }
    }
}
