package import Agents
package import Linux
internal import Synchronization

/// Checks the results of address agents against the kernel, so that an address that is still assigned never counts as
/// stopped. IPaddr2, for example, reports a successful stop without removing the address if its interface is down.
///
/// It removes an address only after a stop, and only if it belongs to the resource (see `AddressLedger`). Any thread
/// may use it, and only `willRun` blocks.
package final class AddressGuard: Sendable {
    /// The state that only the queue's thread uses.
    private struct State {
        var ledger = AddressLedger()
        /// The resources whose last result was a successful monitor. Another one changes nothing.
        var running: Set<String> = []
        /// The resources whose address is known to be assigned without belonging to them.
        var warned: Set<String> = []
    }

    private let path: String
    private let warn: @Sendable (String) -> Void
    private let queue: WorkQueue
    private let state = Mutex(State())
    private let linkAddresses = Mutex<Set<String>>([])
    /// For each resource that is starting, the assignments of its address before the start.
    private let beforeStart = Mutex<[String: [PresentAddress]]>([:])

    /// Starts the guard's thread.
    ///
    /// - Parameter path: the file that keeps the resources' addresses for the next run of the daemon.
    package init(path: String, warn: @escaping @Sendable (String) -> Void) throws(SystemCallFailure) {
        self.path = path
        self.warn = warn
        queue = try WorkQueue(name: "addresses")
        queue.submit { [self] in state.withLock { $0.ledger = AddressLedger(text: (try? File.readText(path)) ?? "") } }
    }

    /// Sets the addresses of this node's cluster links, which no resource can adopt. Host names are ignored.
    package func protect(_ addresses: [String]) {
        linkAddresses.withLock { $0 = Set(addresses.compactMap(AddressAgentCall.canonical)) }
    }

    func isLinkAddress(_ address: String) -> Bool { linkAddresses.withLock { $0.contains(address) } }

    /// Call this just before the agent runs. It may block.
    package func willRun(_ operation: AddressAgentCall) {
        guard operation.action == .start else { return }
        let present = try? KernelAddresses(namespace: operation.namespace).assignments(of: operation.address)
        beforeStart.withLock { $0[operation.resource] = present }
    }

    /// Passes the agent's outcome to `completion`, on another thread. The outcome becomes a failure if it says that the
    /// resource is stopped although its address is still assigned.
    package func check(
        _ outcome: AgentOutcome, of operation: AddressAgentCall, completion: @escaping @Sendable (AgentOutcome) -> Void
    ) {
        queue.submit { [self] in
            state.withLock { state in
                let previous = state.ledger
                var outcome = outcome
                if let reason = objection(to: outcome.ending, of: operation, &state) {
                    outcome.ending = .exited(ResultCode.genericError.rawValue)
                    outcome.errorOutput += "\nocf-exit-reason:\(reason)\n"
                }
                completion(outcome)
                if state.ledger != previous { save(state.ledger) }
            }
        }
    }

    /// Updates the ledger, and finishes an incomplete stop. Returns why the operation must fail, if it must.
    private func objection(to ending: AgentOutcome.Ending, of operation: AddressAgentCall, _ state: inout State)
        -> String?
    {
        let (resource, isSuccess) = (operation.resource, ending == .exited(ResultCode.ok.rawValue))
        let isRunning = isSuccess && operation.action != .stop
        if isSuccess, operation.action == .monitor {
            guard state.running.insert(resource).inserted else { return nil }
        } else {
            state.running.remove(resource)
        }
        let before = beforeStart.withLock { $0.removeValue(forKey: resource) }
        let present: [PresentAddress]
        do { present = try KernelAddresses(namespace: operation.namespace).assignments(of: operation.address) } catch {
            warn(
                "cannot check whether \(operation.address) of \(resource) is assigned (\(error)), so its agent is trusted"
            )
            return nil
        }
        state.ledger.keep(present, of: operation)
        if let before, operation.action == .start { state.ledger.started(operation, before: before, after: present) }
        if isRunning, !isLinkAddress(operation.address) {
            state.ledger.foundRunning(operation, present: present)
        }
        let isStopped =
            operation.action == .stop
            ? isSuccess : operation.action == .monitor && ending == .exited(ResultCode.notRunning.rawValue)
        guard isStopped, let first = present.first else {
            state.warned.remove(resource)
            return nil
        }
        let own = state.ledger.assignments(of: operation, among: present)
        if own.isEmpty {
            // LVS keeps the address on the loopback interface of every node that does not serve it.
            if first.link != "lo" || present.count > 1, state.warned.insert(resource).inserted {
                warn(
                    "\(resource) is not running here, but this node has its address, which the resource is not known to have "
                        + "added: \(present.map(\.description).joined(separator: ", ")). It is left in place. If "
                        + "\(resource) runs on another node, both have the address. To check, run: ip address show to \(operation.address)"
                )
            }
            return nil
        }
        guard operation.action == .stop else {
            return "the agent reports that it is not running, but \(own[0]) is still assigned"
        }
        return remove(own, of: operation, from: &state.ledger)
    }

    /// Removes the addresses that a stop has left. Returns why that failed, if it did.
    private func remove(_ left: [PresentAddress], of operation: AddressAgentCall, from ledger: inout AddressLedger)
        -> String?
    {
        for address in left {
            do { try KernelAddresses(namespace: operation.namespace).remove(address.assignment) } catch {
                return "the agent left \(address) assigned, and it cannot be removed: \(error)"
            }
            warn("removed \(address), which the agent of \(operation.resource) left assigned after a successful stop")
        }
        ledger.keep([], of: operation)
        return nil
    }

    private func save(_ ledger: AddressLedger) {
        do { try File.replace(path, with: Array(ledger.text.utf8)) } catch {
            warn("cannot record the addresses of resources for the next start of the daemon: \(error)")
        }
    }
}
