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
        guard request.agent.isWellFormed else {
            return .failure(Refusal(.notInstalled, .notInstalled, "\(request.agent) is not a valid agent name"))
        }
        switch request.agent.standard {
        case .ocf: return .success(contained(ocf(request, metadata), request))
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
        guard agent.standard == .ocf, agent.isWellFormed else { return nil }
        let request = OperationRequest(
            resource: agent.type, agent: agent, operation: "meta-data", attributes: [], transitionKey: "")
        var invocation = ocf(request, nil)
        invocation.timeout = .seconds(5)
        invocation.outputLimit = 1 << 20
        return invocation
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
        var invocation = ocf(stop, nil)
        invocation.resourceAction = .init(resource: request.resource, operation: request.operation)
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

    private func ocf(_ request: OperationRequest, _ metadata: AgentMetadata?) -> AgentInvocation {
        var environment = AgentEnvironment(settings: settings)
        environment.addOperation(request, settings: settings)
        let provider = request.agent.provider ?? ""
        // The scheduler uses one name for a reload, but agents implement either `reload` or `reload-agent`.
        let operation =
            request.isReload && !settings.servesIPCClients
            ? metadata?.reloadOperation ?? "reload-agent" : request.agentOperation
        var invocation = AgentInvocation(
            executables: settings.directories.ocfDirectories.map { "\($0)/\(provider)/\(request.agent.type)" },
            arguments: [operation], environment: environment.all, timeout: request.timeout)
        if request.attributes.contains(where: { $0.value == Secret.placeholder }) {
            // All instances of a clone share the same secrets.
            invocation.secretsResource = baseName(request.resource)
            invocation.runsWithoutSecrets = operation == "stop"
        } else if request.agent == .virtualIP {
            invocation.isBuiltInAddress = ["start", "stop", "monitor"].contains(operation)
        }
        return invocation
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
        let known =
            request.isServiceReload
            ? "reload" : ["start": "start", "stop": "stop", "monitor": "status"][request.operation]
        guard let verb = known ?? (settings.servesIPCClients ? request.operation : nil) else {
            return .failure(unknown(request))
        }
        var invocation = AgentInvocation(
            executables: ["\(settings.directories.initScriptDirectory)/\(request.agent.type)"], arguments: [verb],
            environment: AgentEnvironment(settings: settings).all, timeout: request.timeout)
        invocation.initScript = request.agent.type
        return .success(invocation)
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

    private func unknown(_ request: OperationRequest) -> Refusal {
        Refusal(
            .notSupported, .unimplemented,
            "\(request.agent.standard.rawValue) resources do not support the \(request.operation) action")
    }
}
