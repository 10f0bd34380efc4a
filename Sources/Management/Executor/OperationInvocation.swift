internal import Agents
internal import Basics
internal import XMLTree

/// Builds the agent invocation for an operation, for each resource standard.
struct OperationInvocation {
    let settings: ExecutorSettings

    /// Returns the invocation, or the reason why the operation cannot be run.
    ///
    /// - Parameter metadata: The agent's metadata, if it is known.
    func invocation(of request: OperationRequest, metadata: AgentMetadata?) -> Result<AgentInvocation, Refusal> {
        guard request.agent.isWellFormed else { return .failure(invalidName(request)) }
        switch request.agent.standard {
        case .ocf: return ocf(request, metadata).map { contained($0, request) }
        case .lsb: return lsb(request).map { contained($0, request) }
        case .systemd: return systemd(request)
        case .service: return service(request)
        case .stonith:
            invariant(false, "\(request.agent) is run as a program")
            return .failure(unknown(request))
        }
    }

    /// Returns the invocation that prints an OCF agent's metadata, or `nil` for other classes and for invalid agent
    /// names.
    func metadata(of agent: AgentReference) -> AgentInvocation? {
        agent.standard == .ocf ? AgentCall(metadataOf: agent, timeout: .seconds(5)).invocation(on: settings.host) : nil
    }

    /// Returns what must run after an operation has succeeded, to make its result true, or `nil` if nothing must.
    ///
    /// The stock `podman` agent reports a stop without making one whenever its `monitor_cmd` fails. Our own agent goes by
    /// the container's main process.
    ///
    /// - Source: docs/development/workarounds.md.
    func completion(of request: OperationRequest) -> AgentInvocation? {
        guard request.agent == .podman, request.operation == "stop", !settings.isRemote, !settings.servesIPCClients,
            Bool(flagText: request["CRM_meta_globally_unique"] ?? "") != true
        else { return nil }
        var stop = request
        stop.agent = .container
        stop.attributes = [
            .init("name", request["name"] ?? baseName(request.resource)), .init("CRM_meta_timeout", "30000"),
        ]
        var invocation = try? ocf(stop, nil).get()
        invocation?.resourceAction = .init(resource: request.resource, operation: request.operation)
        return invocation
    }

    /// The result of an operation that cannot be run, such as one that the agent's standard does not support.
    struct Refusal: Error {
        let status: ExecutionStatus
        let code: ResultCode
        let reason: String

        init(_ status: ExecutionStatus, _ code: ResultCode, _ reason: String) {
            self.status = status
            self.code = code
            self.reason = reason
        }
    }

    // MARK: - Standards

    private func contained(_ invocation: AgentInvocation, _ request: OperationRequest) -> AgentInvocation {
        var invocation = invocation
        invocation.containment = ProcessContainment(
            resource: request.resource, agent: request.agent, operation: request.agentOperation)
        return invocation
    }

    private func program(_ action: String, of request: OperationRequest) -> Result<AgentInvocation, Refusal> {
        let call = AgentCall(
            request.agent, action, of: request.resource, attributes: request.attributes, timeout: request.timeout)
        return call.invocation(on: settings.host).map { .success($0) } ?? .failure(invalidName(request))
    }

    private func ocf(_ request: OperationRequest, _ metadata: AgentMetadata?) -> Result<AgentInvocation, Refusal> {
        // The scheduler uses one name for a reload, but agents implement either `reload` or `reload-agent`.
        let operation =
            request.isReload && !settings.servesIPCClients
            ? metadata?.reloadOperation ?? "reload-agent" : request.agentOperation
        return program(operation, of: request).map { built in
            var invocation = built
            if invocation.secretsResource != nil {
                invocation.runsWithoutSecrets = operation == "stop"
            } else if request.agent == .virtualIP {
                invocation.isBuiltInAddress = ["start", "stop", "monitor"].contains(operation)
            }
            return invocation
        }
    }

    /// Describes both the init script and the unit. Only the host knows which of them it has.
    private func service(_ request: OperationRequest) -> Result<AgentInvocation, Refusal> {
        lsb(request).map { script in
            var invocation = contained(script, request)
            if settings.directories.hasSystemd { invocation.unitOperation = try? systemd(request).get().unitOperation }
            return invocation
        }
    }

    private func lsb(_ request: OperationRequest) -> Result<AgentInvocation, Refusal> {
        let isKnown = request.isServiceReload || ["start", "stop", "monitor"].contains(request.operation)
        guard isKnown || settings.servesIPCClients else { return .failure(unknown(request)) }
        return program(request.agentOperation, of: request)
    }

    private func systemd(_ request: OperationRequest) -> Result<AgentInvocation, Refusal> {
        let kind: UnitOperation.Kind
        switch request.operation {
        case "start": kind = .start
        case "stop": kind = .stop
        case "monitor": kind = request.interval > .zero ? .monitor : request.stopsUnit ? .stoppingProbe : .probe
        case _ where request.isServiceReload: kind = .reload
        default: return .failure(unknown(request))
        }
        var invocation = AgentInvocation(executables: [], timeout: request.timeout)
        invocation.unitOperation = UnitOperation(
            kind, unit: request.agent.unitName, usesUnitTimeout: request.usesUnitTimeout)
        if [.stop, .probe, .stoppingProbe].contains(kind) {
            invocation.unitOperation?.resource = request.resource
            invocation.unitOperation?.endsLeftovers =
                request["CRM_meta_clone"] == nil && !isVitalUnit(request.agent.unitName) && !settings.servesIPCClients
        }
        invocation.unitOperation?.isMonitored = request["CRM_meta_" + UnitOperation.unmonitoredFlag] != "true"
        return .success(invocation)
    }

    private func invalidName(_ request: OperationRequest) -> Refusal {
        Refusal(.notInstalled, .notInstalled, "\(request.agent) is not a valid agent name")
    }

    private func unknown(_ request: OperationRequest) -> Refusal {
        Refusal(
            .notSupported, .unimplemented,
            "\(request.agent.standard.rawValue) resources do not support the \(request.operation) action")
    }
}
