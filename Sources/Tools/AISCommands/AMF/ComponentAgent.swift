internal import AISServices
internal import Agents
internal import Basics
internal import CorosyncConf

/// `ocf:lockstep:AMFComponent`: starts, monitors and stops the processes of one component.
struct ComponentAgent {
    let parameters: ComponentParameters
    let resource: String
    let node: LocalNode

    private var name: AISName { parameters.definition.name }

    func perform(_ operation: String) throws -> ResultCode {
        switch operation {
        case "start": try withExtendedLifetime(ComponentProcesses(of: name, on: node), start)
        case "stop": try withExtendedLifetime(ComponentProcesses(of: name, on: node), stop)
        case "monitor": return try monitor()
        default: return .unimplemented
        }
        return .ok
    }

    private func start(_ processes: ComponentProcesses) throws {
        if try node.status(of: name)?.phase == .registered { return }
        try processes.cleanUp()
        try node.call(.forget, name.write)
        try node.call(.instantiate, parameters.definition.write)
        let log = "\(node.directory.logs)/\(resource).out"
        let command = try processes.instantiate(parameters, log: log)
        // The command may either become the component, or start it in the background and exit.
        while let status = try node.status(of: name, after: .instantiating, timeout: .milliseconds(50)) {
            if status.processID != 0 { try processes.add(status.processID) }
            if status.phase == .registered { return }
            guard status.phase == .instantiating else {
                throw AgentFailure("\(name) failed: \(status.reason); see \(log)")
            }
            if let code = exitStatus(of: command), code != 0 {
                throw AgentFailure("the instantiate command exited with status \(code); see \(log)")
            }
        }
        throw AgentFailure("\(name) was removed while it was starting")
    }

    private func stop(_ processes: ComponentProcesses) throws {
        let timeout = parameters.definition.terminateTimeout
        var hasExited = false
        if try node.status(of: name)?.phase == .registered {
            try node.call(.terminate, name.write)
            let status = try node.status(of: name, after: .terminating, timeout: timeout)
            hasExited = status?.phase == .terminated && processes.waitForExit(timeout: timeout)
        }
        try processes.cleanUp(runsCommand: !hasExited)
        try node.call(.forget, name.write)
    }

    private func monitor() throws -> ResultCode {
        guard var status = try node.status(of: name) else {
            guard ComponentProcesses.mayExist(of: name, on: node) else { return .notRunning }
            throw AgentFailure("\(name) was started by an earlier run of lockstepd")
        }
        for process in status.monitoredProcesses where RunningProcess(process) == nil {
            try node.call(.processExited) { writer in
                name.write(to: &writer)
                writer.write(process)
            }
            status = try node.status(of: name) ?? status
        }
        guard status.phase != .registered else { return .ok }
        throw AgentFailure(status.phase == .failed ? "\(name) failed: \(status.reason)" : "\(name) is \(status.phase)")
    }
}
