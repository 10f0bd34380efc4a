internal import AISClient
internal import AISServices
internal import Agents
internal import Basics
package import CommandSession
internal import CorosyncConf
internal import ToolSupport

/// Carries out the operations of the resource agents `ocf:lockstep:AMFComponent` and `ocf:lockstep:AMFWorkload`.
package let amfAgentCommand = Command(
    "__amf-agent", "Run an operation of an AMF resource agent", usage: ["{component|workload} OPERATION"]
) { session, arguments in
    let code: ResultCode
    do { code = try runAgent(arguments.word(0) ?? "", arguments.word(1) ?? "", session) } catch {
        session.console.plainError("ocf-exit-reason:\(error)")
        code = error is InvalidParameter ? .invalidParameter : (error as? AgentFailure)?.code ?? .genericError
    }
    throw ProgramExit(status: Int32(code.rawValue))
}

private func runAgent(_ kind: String, _ operation: String, _ session: Session) throws -> ResultCode {
    let prefix = "OCF_RESKEY_"
    var values: [String: String] = [:]
    for (name, value) in session.environment where name.hasPrefix(prefix) {
        values[String(name.dropFirst(prefix.count))] = value
    }
    // A node that hosts none of the group's service units has no parameters.
    if values[kind == "component" ? "component" : "unit"] == nil, ["monitor", "stop"].contains(operation) {
        return operation == "stop" ? .ok : .notRunning
    }
    let resource = String(session.environment["OCF_RESOURCE_INSTANCE"]?.prefix { $0 != ":" } ?? "")
    guard kind == "component" else {
        let workload = try Workload(resource: resource, values)
        if operation == "validate-all" { return .ok }
        return try WorkloadAgent(workload: workload, node: LocalNode(session), session: session).perform(operation)
    }
    let parameters = try ComponentParameters(values)
    if operation == "validate-all" { return .ok }
    return try ComponentAgent(parameters: parameters, resource: resource, node: LocalNode(session)).perform(operation)
}

/// A failed operation, with the exit reason that `crm status` shows.
struct AgentFailure: Error, CustomStringConvertible {
    let description: String
    let code: ResultCode

    init(_ reason: String, code: ResultCode = .genericError) {
        description = reason
        self.code = code
    }
}

/// The node that an agent runs on, and the agent's connection to its AMF service.
struct LocalNode {
    let directory: NodeDirectory
    /// The environment of the instantiate and cleanup commands.
    let environment: [String: String]
    private let client: AISClient

    init(_ session: Session) throws {
        directory = NodeDirectory(root: session.root)
        environment = session.environment.filter { !$0.key.hasPrefix("OCF_") }
        client = try AISClient(path: directory.aisSocket)
    }

    /// Sends a request. Returns the reply, or `nil` if the service does not know the component or workload.
    @discardableResult
    func call(_ operation: ComponentOperation, _ body: (inout ByteWriter) -> Void) throws(AISClientFailure)
        -> ByteReader?
    {
        do { return ByteReader(try client.call(.components, operation.rawValue, ByteWriter.bytes(body))[...]) } catch {
            guard error == .refused(.notExist) else { throw error }
            return nil
        }
    }

    /// Returns a component's status as soon as it is no longer in `phase`, or else after the timeout.
    func status(
        of component: AISName, after phase: ComponentPhase = .registered, timeout: Duration = .zero
    ) throws -> ComponentStatus? {
        let reply = try call(.wait) { writer in
            component.write(to: &writer)
            writer.write(phase.rawValue)
            writer.write(timeout)
        }
        guard var reader = reply else { return nil }
        return try ComponentStatus(from: &reader)
    }
}
