package import AISServices
internal import Basics
internal import JSONText

/// A parameter of an AMF resource agent that is missing or invalid.
package struct InvalidParameter: Error, Equatable, CustomStringConvertible {
    let name: String

    package var description: String { "the parameter \(name) is missing or invalid" }
}

/// Resource parameters, by name.
typealias Parameters = [String: String]

extension Parameters {
    fileprivate func parse<Result>(_ name: String, _ read: (String) -> Result?) throws(InvalidParameter) -> Result? {
        guard let text = self[name], !text.isEmpty else { return nil }
        guard let value = read(text) else { throw InvalidParameter(name: name) }
        return value
    }

    fileprivate func require<Result>(_ name: String, _ read: (String) -> Result?) throws(InvalidParameter) -> Result {
        guard let value = try parse(name, read) else { throw InvalidParameter(name: name) }
        return value
    }
}

/// The parameters of `ocf:lockstep:AMFComponent`. Its metadata describes their formats.
package struct ComponentParameters: Equatable {
    private static var timeouts: [String: WritableKeyPath<Self, Duration>] {
        [
            "instantiate_timeout": \.definition.instantiateTimeout, "terminate_timeout": \.definition.terminateTimeout,
            "set_timeout": \.definition.setTimeout, "remove_timeout": \.definition.removeTimeout,
            "cleanup_timeout": \.cleanupTimeout,
        ]
    }
    private static var limits: [String: WritableKeyPath<ComponentDefinition, EscalationLimit>] {
        ["component_restarts": \.componentRestarts, "unit_restarts": \.unitRestarts, "unit_failovers": \.unitFailovers]
    }
    private static let recoveries: [String: Recovery] = [
        "component_restart": .componentRestart, "component_failover": .componentFailover,
        "node_failover": .nodeFailover,
    ]

    package var definition: ComponentDefinition
    /// The shell command that starts the component.
    package var instantiate = ""
    /// The shell command that cleans up after a failure, or an empty string.
    package var cleanup = ""
    package var cleanupTimeout = Duration.seconds(10)

    /// - Parameter name: The distinguished name, which ends with that of the service unit.
    init(name: String) {
        definition = ComponentDefinition(
            name: AISName(name), unit: AISName(String(name.drop { $0 != "," }.dropFirst())))
    }

    package init(_ values: [String: String]) throws(InvalidParameter) {
        // The name is also used as a file name.
        self.init(name: try values.require("component") { $0.contains(",") && !$0.contains("/") ? $0 : nil })
        instantiate = try values.require("instantiate") { $0 }
        cleanup = values["cleanup"] ?? ""
        definition.recovery = try values.parse("recovery") { Self.recoveries[$0] } ?? .componentRestart
        definition.acceptsStandby = try values.parse("accepts_standby") { Bool($0) } ?? true
        for (name, path) in Self.timeouts {
            if let time = try values.parse(name, { Duration(amfMilliseconds: $0) }) { self[keyPath: path] = time }
        }
        for (name, path) in Self.limits {
            definition[keyPath: path] = try values.parse(name, Self.limit) ?? EscalationLimit()
        }
        for word in values["health_checks"]?.split(separator: " ") ?? [] {
            let parts = word.split(separator: "/")
            let times = parts.dropFirst().compactMap { Duration(amfMilliseconds: $0) }
            guard parts.count == 3, times.count == 2 else { throw InvalidParameter(name: "health_checks") }
            definition.healthChecks.append(
                .init(key: AISName(String(parts[0])), period: times[0], maximumDuration: times[1]))
        }
    }

    private static func limit(_ text: String) -> EscalationLimit? {
        let parts = text.split(separator: "/")
        guard parts.count == 2, let count = UInt32(parts[0]), let time = Duration(amfMilliseconds: parts[1]) else {
            return nil
        }
        return EscalationLimit(count: count, probation: time)
    }

    /// The parameters that differ from their defaults.
    var values: Parameters {
        let defaults = ComponentParameters(name: "")
        var values = ["component": definition.name.description, "instantiate": instantiate, "cleanup": cleanup]
        values["recovery"] =
            Self.recoveries.first { $0.value == definition.recovery && $0.value != .componentRestart }?.key
        values["accepts_standby"] = definition.acceptsStandby ? nil : "false"
        for (name, path) in Self.timeouts where self[keyPath: path] != defaults[keyPath: path] {
            values[name] = "\(self[keyPath: path].milliseconds)"
        }
        for (name, path) in Self.limits where definition[keyPath: path] != EscalationLimit() {
            values[name] = "\(definition[keyPath: path].count)/\(definition[keyPath: path].probation.milliseconds)"
        }
        let checks = definition.healthChecks.map {
            "\($0.key)/\($0.period.milliseconds)/\($0.maximumDuration.milliseconds)"
        }
        values["health_checks"] = checks.joined(separator: " ")
        return values.filter { !$0.value.isEmpty }
    }
}

extension Workload {
    /// Reads the parameters of `ocf:lockstep:AMFWorkload`. Its metadata describes their formats.
    package init(resource: String, _ values: [String: String]) throws(InvalidParameter) {
        let unit = try values.require("unit") { $0.contains("/") ? nil : $0 }
        let rank = try values.parse("rank") { UInt32($0) } ?? 1
        self.init(resource: resource, unit: AISName(unit), rank: rank, csis: [])
        for item in try values.require("csis", { (try? JSON(parsing: Array($0.utf8)))?.array }) {
            guard let name = item["name"]?.string, let component = item["component"]?.string, !component.contains("/")
            else {
                throw InvalidParameter(name: "csis")
            }
            var csi = CSI(name: AISName(name), component: AISName("safComp=\(component),\(unit)"))
            for attribute in item["attributes"]?.array ?? [] {
                guard let pair = attribute.array, pair.count == 2, let name = pair[0].string, let value = pair[1].string
                else {
                    throw InvalidParameter(name: "csis")
                }
                csi.attributes.append(Attribute(name: name, value: value))
            }
            csis.append(csi)
        }
    }

    var values: Parameters {
        let list = csis.map { csi in
            let component = csi.component.description.dropFirst("safComp=".count).prefix { $0 != "," }
            let attributes = csi.attributes.map { JSON.array([.string($0.name), .string($0.value)]) }
            return JSON.object([
                "name": .string(csi.name.description), "component": .string(String(component)),
                "attributes": attributes.isEmpty ? nil : .array(attributes),
            ])
        }
        return ["unit": unit.description, "rank": "\(rank)", "csis": JSON.array(list).text]
    }
}

/// The promotion scores that decide where a workload is active. The scheduler adds the score that the agent sets to the
/// one from the location constraint.
package enum PromotionScore {
    /// The agent's score on the node that was promoted last. It keeps the workload from failing back.
    package static let active = 1000
    /// The agent's score on a node that the workload must leave. The sum stays positive, in case no other node is available.
    package static let failed = -500

    /// Added on a node that is active for another workload of the group, so that a free standby unit is chosen first.
    static let occupied = -600

    package static func attribute(of resource: String) -> String { "master-\(resource)" }

    static func location(rank: UInt32) -> Int { 1000 - Int(rank) }
}
