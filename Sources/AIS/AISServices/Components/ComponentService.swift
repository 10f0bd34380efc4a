package import Basics
package import JSONText

/// The node-local part of the Availability Management Framework (AMF).
///
/// The resource manager decides what runs where. Its agents tell this service which components they have started and
/// which workloads are active or standby on this node. The service turns that into callbacks, supervises the components,
/// and tells the agents about failures. A workload stays assigned while a component restarts, so the new process gets the
/// same CSIs.
package struct ComponentService: LocalService {
    private struct Assignment {
        let workload: Workload
        let state: HAState
        /// The component failure that requires the workload to fail over.
        var failure: String?
    }

    package static let kind = ServiceKind.components

    private var components: [AISName: Component] = [:]
    /// The workloads on this node, by resource ID.
    private var assignments: [String: Assignment] = [:]
    /// The `assign` requests that wait for the callbacks of a service unit.
    private var assigners: [(caller: ClientKey, unit: AISName)] = []
    private var escalation = Escalation()
    private var deadlines = Deadlines<AISName>()
    private var runs: UInt32 = 0

    package init() {}

    package var nextDeadline: Instant? { deadlines.earliest }

    package mutating func membershipChanged(_ membership: NodeList, in context: inout ServiceContext) {}

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        guard let operation = ComponentOperation(rawValue: request.operation) else { throw AISError.notSupported }
        guard request.body.count <= ComponentLimits.requestSize else { throw AISError.tooBig }
        var reader = request.reader
        switch operation {
        case .instantiate:
            try instantiate(ComponentDefinition(from: &reader), in: &context)
            context.reply(to: request.caller)
        case .assign: try assign(Workload(from: &reader), reader.readAssignment(), for: request.caller, in: &context)
        case .getWorkload:
            guard let assignment = assignments[try reader.readText()] else { throw AISError.notExist }
            context.reply(to: request.caller) { writer in
                writer.write(assignment.state.rawValue)
                writer.write(assignment.failure ?? "")
            }
        case .respond: try respond(to: reader.read(), succeeded: reader.readFlag(), for: request.caller, in: &context)
        case .forget:
            forget(try AISName(from: &reader), in: &context)
            context.reply(to: request.caller)
        default:
            let name = try AISName(from: &reader)
            guard var component = components[name] else {
                throw operation == .register ? AISError.invalidParameter : AISError.notExist
            }
            let reply = try Self.apply(operation, &reader, from: request.caller, to: &component, in: &context)
            components[name] = component
            if let reply { context.reply(to: request.caller) { $0.append(reply) } }
            settle(name, in: &context)
        }
    }

    /// Handles a request that concerns one component. Returns the body of the reply, or `nil` if the reply comes later.
    private static func apply(
        _ operation: ComponentOperation, _ reader: inout ByteReader, from caller: ClientKey,
        to component: inout Component, in context: inout ServiceContext
    ) throws -> [UInt8]? {
        switch operation {
        case .register: try component.register(caller.session)
        case .unregister: try component.unregister(caller.session)
        case .startHealthCheck:
            try component.startCheck(
                AISName(from: &reader), for: caller.session, isInvokedByAMF: reader.readFlag(),
                recovery: reader.readCase(), now: context.now)
        case .confirmHealthCheck:
            try component.confirmCheck(AISName(from: &reader), isHealthy: reader.readFlag(), now: context.now)
        case .stopHealthCheck: try component.stopCheck(AISName(from: &reader))
        case .getHAState:
            guard let state = component.state(of: try AISName(from: &reader)) else { throw AISError.notExist }
            return [state.rawValue]
        case .reportError:
            component.fail("process \(caller.session.processID) reported an error", recovery: try reader.readCase())
        // Recovery starts as soon as an error is reported, so an error cannot be withdrawn.
        case .clearError: if component.status.phase == .failed { throw AISError.badOperation }
        case .startMonitoring: try component.startMonitoring(reader.read(), recovery: reader.readCase())
        case .stopMonitoring: try component.stopMonitoring(reader.read())
        case .processExited: component.processExited(try reader.read())
        case .terminate: component.terminate(in: &context)
        case .wait:
            try component.addWaiter(caller, while: reader.readCase(), until: context.now + reader.readTimeout())
            return nil
        case .instantiate, .assign, .getWorkload, .respond, .forget: throw AISError.notSupported
        }
        return []
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        assigners.removeAll { sessions.contains($0.caller.session) }
        let affected = components.filter { $0.value.isUsed(by: sessions) }.keys.sorted()
        for name in affected { components[name]?.sessionsEnded(sessions) }
        for name in affected { settle(name, in: &context) }
    }

    package mutating func expire(in context: inout ServiceContext) {
        while let name = deadlines.takeDue(at: context.now) {
            components[name]?.expire(in: &context)
            settle(name, in: &context)
        }
    }

    package func report(nodeName: (NodeID) -> String) -> JSON {
        .object(["components": .array(components.sorted { $0.key < $1.key }.map(\.value.report))])
    }

    private mutating func instantiate(_ definition: ComponentDefinition, in context: inout ServiceContext) throws {
        // Replacing a running component would lose track of its assignments.
        guard components[definition.name] == nil else { throw AISError.exist }
        guard components.count < ComponentLimits.components else { throw AISError.noResources }
        runs &+= 1
        components[definition.name] = Component(definition, run: runs, now: context.now)
        settle(definition.name, in: &context)
    }

    private mutating func forget(_ name: AISName, in context: inout ServiceContext) {
        guard let component = components.removeValue(forKey: name) else { return }
        component.dismissWaiters(in: &context)
        deadlines[name] = nil
        advance(component.definition.unit, in: &context)
    }

    private mutating func assign(
        _ workload: Workload, _ state: HAState?, for caller: ClientKey, in context: inout ServiceContext
    ) throws {
        let others = assignments.values.filter { $0.workload.resource != workload.resource }
        guard max(others.count, assigners.count) < ComponentLimits.components else { throw AISError.noResources }
        // A CSI that appears twice could be wanted in two states, and its callbacks would never end.
        var names = Set<AISName>()
        for other in others where other.workload.unit == workload.unit {
            names.formUnion(other.workload.csis.map(\.name))
        }
        let isUnique = workload.csis.allSatisfy { names.insert($0.name).inserted }
        guard state == nil || isUnique, state != .quiesced else { throw AISError.invalidParameter }
        let previous = assignments[workload.resource]?.workload.unit
        assignments[workload.resource] = state.map { Assignment(workload: workload, state: $0) }
        assigners.append((caller, workload.unit))
        if let previous, previous != workload.unit { advance(previous, in: &context) }
        advance(workload.unit, in: &context)
    }

    private mutating func respond(
        to invocation: UInt64, succeeded: Bool, for caller: ClientKey, in context: inout ServiceContext
    ) throws {
        guard let name = components.first(where: { $0.value.issued(invocation) })?.key,
            components[name]?.acceptsResponse(to: invocation, from: caller.session) == true
        else { throw AISError.invalidParameter }
        let reply = components[name]?.respond(to: invocation, succeeded: succeeded, now: context.now) ?? []
        context.reply(to: caller) { $0.append(reply) }
        settle(name, in: &context)
    }

    // MARK: Recovery

    /// Acts on whatever has just happened to a component.
    private mutating func settle(_ name: AISName, in context: inout ServiceContext) {
        guard let definition = components[name]?.definition else { return }
        if let recovery = components[name]?.takePendingRecovery() { recover(definition, by: recovery, in: &context) }
        publish(name, in: &context)
        advance(definition.unit, in: &context)
    }

    private mutating func publish(_ name: AISName, in context: inout ServiceContext) {
        components[name]?.answerWaiters(in: &context)
        deadlines[name] = components[name]?.nextDeadline
    }

    /// Marks everything that has to be recovered together with a failed component.
    private mutating func recover(
        _ failed: ComponentDefinition, by recovery: Recovery, in context: inout ServiceContext
    ) {
        let failure = "component \(failed.name) failed: \(components[failed.name]?.status.reason ?? "")"
        let active = assignments.filter { $0.value.state == .active }
        let isActive = active.values.contains { $0.workload.unit == failed.unit }
        let scope = escalation.scope(of: recovery, for: failed, isActive: isActive, now: context.now)
        context.log(.warning, "AMF \(failure); recovery: \(scope.rawValue)")
        for (resource, assignment) in active {
            let isOwn = assignment.workload.unit == failed.unit
            if scope == .nodeFailover || isOwn && scope.isFailover { assignments[resource]?.failure = failure }
        }
        guard scope.restartsUnit else { return }
        for name in members(of: failed.unit) where name != failed.name {
            components[name]?.fail("its service unit is being restarted because \(failed.name) failed")
            _ = components[name]?.takePendingRecovery()
            publish(name, in: &context)
        }
    }

    // MARK: Assignments

    private func members(of unit: AISName) -> [AISName] {
        components.filter { $0.value.definition.unit == unit }.keys.sorted()
    }

    /// Sends a service unit's next CSI callback. Only one is outstanding at a time, which keeps dependent CSIs in order.
    private mutating func advance(_ unit: AISName, in context: inout ServiceContext) {
        let names = members(of: unit)
        guard !names.contains(where: { components[$0]?.isChangingAssignment == true }) else { return }
        let workloads = assignments.filter { $0.value.workload.unit == unit }.sorted { $0.key < $1.key }.map(\.value)
        // A service unit is never active and standby at once. In an N+M group, a unit that takes over one workload
        // therefore gives up its standby assignments.
        let role: HAState = workloads.contains { $0.state == .active } ? .active : .standby
        var plan = AssignmentPlan(components: names.compactMap { components[$0] })
        for entry in workloads where entry.state == role {
            plan.want(entry.workload, in: role, isFrozen: entry.failure != nil)
        }
        guard let step = plan.nextStep else {
            for assigner in assigners where assigner.unit == unit { context.reply(to: assigner.caller) }
            assigners.removeAll { $0.unit == unit }
            return
        }
        components[step.csi.component]?.perform(step, in: &context)
        publish(step.csi.component, in: &context)
    }
}
