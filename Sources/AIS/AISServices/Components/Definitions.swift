package import Basics

/// What the daemon needs to know in order to supervise a component.
package struct ComponentDefinition: Sendable, Equatable {
    package struct HealthCheck: Sendable, Equatable {
        package var key: AISName
        package var period: Duration
        /// How long the component may take to respond to a callback.
        package var maximumDuration: Duration

        package init(key: AISName, period: Duration, maximumDuration: Duration) {
            self.key = key
            self.period = period
            self.maximumDuration = maximumDuration
        }
    }

    /// The distinguished name, such as `safComp=A,safSu=X,safSg=G,safApp=P`.
    package var name: AISName
    /// The distinguished name of the service unit.
    package var unit: AISName
    /// The mildest recovery from any failure of this component.
    package var recovery = Recovery.componentRestart
    package var acceptsStandby = true
    package var instantiateTimeout = Duration.seconds(10)
    package var terminateTimeout = Duration.seconds(10)
    package var setTimeout = Duration.seconds(10)
    package var removeTimeout = Duration.seconds(10)
    /// The limit on component restarts in the service unit. The next failure restarts all of its components.
    package var componentRestarts = EscalationLimit()
    /// The limit on restarts of the service unit. The next failure makes the unit fail over.
    package var unitRestarts = EscalationLimit()
    /// The limit on failovers from this node. The next failure makes all service units on the node fail over.
    package var unitFailovers = EscalationLimit()
    package var healthChecks: [HealthCheck] = []

    package init(name: AISName, unit: AISName) {
        self.name = name
        self.unit = unit
    }

    init(from reader: inout ByteReader) throws {
        self.init(name: try AISName(from: &reader), unit: try AISName(from: &reader))
        recovery = try reader.readCase()
        acceptsStandby = try reader.readFlag()
        instantiateTimeout = try reader.readTimeout()
        terminateTimeout = try reader.readTimeout()
        setTimeout = try reader.readTimeout()
        removeTimeout = try reader.readTimeout()
        componentRestarts = try EscalationLimit(count: reader.read(), probation: reader.readTimeout())
        unitRestarts = try EscalationLimit(count: reader.read(), probation: reader.readTimeout())
        unitFailovers = try EscalationLimit(count: reader.read(), probation: reader.readTimeout())
        healthChecks = try reader.readList(limit: ComponentLimits.perComponent) {
            HealthCheck(
                key: try AISName(from: &$0), period: try $0.readTimeout(), maximumDuration: try $0.readTimeout())
        }
        guard healthChecks.allSatisfy({ $0.period >= .milliseconds(1) }) else { throw AISError.invalidParameter }
    }

    package func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        unit.write(to: &writer)
        writer.write(recovery.rawValue)
        writer.write(acceptsStandby)
        for time in [instantiateTimeout, terminateTimeout, setTimeout, removeTimeout] { writer.write(time) }
        for limit in [componentRestarts, unitRestarts, unitFailovers] {
            writer.write(limit.count)
            writer.write(limit.probation)
        }
        writer.writeList(healthChecks) { writer, check in
            check.key.write(to: &writer)
            writer.write(check.period)
            writer.write(check.maximumDuration)
        }
    }
}

/// The service instances that are assigned to a service unit together. In the CIB, a workload is a promotable resource.
package struct Workload: Sendable, Equatable {
    package struct Attribute: Sendable, Equatable {
        package var name: String
        package var value: String

        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    /// A component service instance, which is one component's share of a service instance.
    package struct CSI: Sendable, Equatable {
        package var name: AISName
        package var component: AISName
        package var attributes: [Attribute]

        package init(name: AISName, component: AISName, attributes: [Attribute] = []) {
            self.name = name
            self.component = component
            self.attributes = attributes
        }
    }

    package var resource: String
    package var unit: AISName
    /// The service unit's rank for this workload. The most preferred unit has rank 1.
    package var rank: UInt32
    /// The CSIs, in the order in which they are assigned. They are withdrawn in the reverse order.
    package var csis: [CSI]

    package init(resource: String, unit: AISName, rank: UInt32, csis: [CSI]) {
        self.resource = resource
        self.unit = unit
        self.rank = rank
        self.csis = csis
    }

    init(from reader: inout ByteReader) throws {
        resource = try reader.readText()
        unit = try AISName(from: &reader)
        rank = try reader.read()
        csis = try reader.readList(limit: ComponentLimits.csis) { reader in
            var csi = CSI(name: try AISName(from: &reader), component: try AISName(from: &reader))
            csi.attributes = try reader.readList(limit: 1024) {
                Attribute(name: try $0.readText(), value: try $0.readText())
            }
            return csi
        }
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(resource)
        unit.write(to: &writer)
        writer.write(rank)
        writer.writeList(csis) { writer, csi in
            csi.name.write(to: &writer)
            csi.component.write(to: &writer)
            csi.writeAttributes(to: &writer)
        }
    }
}

extension Workload.CSI {
    func writeAttributes(to writer: inout ByteWriter) {
        writer.writeList(attributes) { writer, attribute in
            writer.write(attribute.name)
            writer.write(attribute.value)
        }
    }
}

/// The state of a component, as the resource agents see it.
package struct ComponentStatus: Sendable, Equatable {
    package var phase = ComponentPhase.instantiating
    /// Why the component failed, or an empty string.
    package var reason = ""
    /// The process that registered the component, or 0.
    package var processID: UInt32 = 0
    /// The processes whose exit is a failure of the component.
    package var monitoredProcesses: [UInt32] = []

    init() {}

    package init(from reader: inout ByteReader) throws {
        phase = try reader.readCase()
        reason = try reader.readText()
        processID = try reader.read()
        monitoredProcesses = try reader.readList(limit: ComponentLimits.perComponent) { try $0.read() }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(phase.rawValue)
        writer.write(reason)
        writer.write(processID)
        writer.writeList(monitoredProcesses) { $0.write($1) }
    }
}
