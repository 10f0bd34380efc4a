internal import CorosyncConf
package import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import ToolSupport

/// Runs `corosync-quorumtool`, which shows quorum, votes and members, and changes votes.
///
/// - Source: corosync-quorumtool(8) of corosync 3.1.
package func runQuorumTool(_ arguments: [String], program: String, place: ServiceSocketLocation) -> Int32 {
    let context = ToolContext(program: program, place: place)
    do {
        let order = try QuorumToolOptions(arguments, context)
        return try QuorumTool(order, context).carryOut()
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private struct QuorumTool {
    private static let notQuorate: Int32 = 2

    let order: QuorumToolOptions
    let context: ToolContext
    let map: CmapClient
    let quorum: QuorumClient
    let administration: CfgClient
    let provider: String?
    /// The connection to the votequorum service, or `nil` if the quorum provider is not votequorum.
    let votes: VoteQuorumClient?
    var localNode: UInt32 = 0

    init(_ order: QuorumToolOptions, _ context: ToolContext) throws {
        self.order = order
        self.context = context
        func connecting<Client>(_ failure: String, _ connect: () throws -> Client) throws -> Client {
            do { return try connect() } catch {
                context.console.plainError(failure)
                throw ToolExit.failure
            }
        }
        map = try connecting("Cannot initialize CMAP service") { try CmapClient(at: context.place) }
        quorum = try connecting("Cannot initialize QUORUM service") { try QuorumClient(at: context.place) }
        administration = try connecting("Cannot initialise CFG service") { try CfgClient(at: context.place) }
        provider = quorum.hasProvider ? try? map.get("quorum.provider").text : nil
        guard provider == "corosync_votequorum" else {
            votes = nil
            return
        }
        votes = try connecting("Cannot initialise VOTEQUORUM service") { try VoteQuorumClient(at: context.place) }
        localNode = try connecting("Unable to retrieve this_node_id") { [map] in
            UInt32(clamping: try map.get("runtime.votequorum.this_node_id").integer ?? 0)
        }
    }

    func carryOut() throws -> Int32 {
        switch order.action {
        case .status: return try showStatus()
        case .nodes:
            guard let notice = try track(follows: false) else { return 1 }
            report(notice, representative: 0).showMembers(context)
            return 0
        case .monitor: return try monitor()
        case .setVotes(let count):
            let node = order.node ?? localNode
            return try change("You cannot change node votes") { votes in
                do throws(ServiceError) { try votes.setVotes(count, of: node) } catch {
                    return "Unable to set votes \(count) for nodeid: \(node): \(error.name)"
                }
                return nil
            }
        case .setExpectedVotes(let count):
            return try change("You cannot change expected votes") { votes in
                do throws(ServiceError) { try votes.setExpectedVotes(count) } catch {
                    return "Unable to set expected votes: \(error.name)"
                }
                return nil
            }
        case .unregisterDevice:
            return try change("You cannot unregister quorum device") { votes in
                do throws(ServiceError) {
                    let information = try votes.information(of: localNode)
                    guard information.flags.contains(.deviceRegistered) else { return nil }
                    try votes.unregisterDevice(information.deviceName)
                } catch { return "Unable to unregister quorum device: \(error.name)" }
                return nil
            }
        }
    }

    private func change(_ refusal: String, _ work: (VoteQuorumClient) -> String?) throws -> Int32 {
        guard let votes else {
            context.console.plainError("\(refusal), corosync is not using votequorum")
            return 1
        }
        guard let failure = work(votes) else { return 0 }
        context.console.plainError(failure)
        return 1
    }

    // MARK: Showing

    private func showStatus() throws -> Int32 {
        let isQuorate: Bool
        do { isQuorate = try quorum.isQuorate() } catch {
            context.console.plainError("Unable to get cluster quorate status: \(error.name)")
            return 1
        }
        guard let notice = try track(follows: false) else { return 1 }
        do { try quorum.stopTracking() } catch {
            context.console.plainError("Unable to stop quorum status tracking: \(error.name)")
        }
        guard let representative = try trackVotes(follows: false) else { return 1 }
        let report = report(notice, representative: representative)
        guard report.show(isQuorate: isQuorate, context) else { return 1 }
        return isQuorate ? 0 : Self.notQuorate
    }

    private func report(_ notice: QuorumClient.Notice, representative: UInt32) -> QuorumReport {
        QuorumReport(
            order: order, provider: provider, localNode: localNode, notice: notice, representative: representative,
            votes: votes, names: NodeNames(order, map, administration, context))
    }

    /// Subscribes to quorum notifications and returns the first one. On failure, prints an error and returns `nil`.
    private func track(follows: Bool) throws -> QuorumClient.Notice? {
        do { try quorum.startTracking(follows: follows) } catch {
            context.console.plainError("Unable to start quorum status tracking: \(error.name)")
            return nil
        }
        return nextNotice()
    }

    private func nextNotice() -> QuorumClient.Notice? {
        do {
            while true { if let notice = try quorum.nextNotice(milliseconds: -1) { return notice } }
        } catch {
            context.console.plainError("Unable to dispatch quorum status: \(error.name)")
            return nil
        }
    }

    /// Subscribes to votequorum notifications and returns the node ID of the ring's representative. Returns 0 if
    /// votequorum is not in use, or `nil` on failure.
    private func trackVotes(follows: Bool) throws -> UInt32? {
        guard let votes else { return 0 }
        do { try votes.startTracking(follows: follows) } catch {
            context.console.plainError("Unable to start votequorum status tracking: \(error.name)")
            return nil
        }
        return nextRepresentative(votes)
    }

    private func nextRepresentative(_ votes: VoteQuorumClient) -> UInt32? {
        do {
            while true { if let node = try votes.nextRepresentative(milliseconds: -1) { return node } }
        } catch {
            context.console.plainError("Unable to dispatch votequorum status: \(error.name)")
            return nil
        }
    }

    private func monitor() throws -> Int32 {
        guard quorum.hasProvider else {
            context.console.print("\nQuorum is not configured - cannot monitor")
            return try showStatus()
        }
        guard var notice = try track(follows: true), var representative = try trackVotes(follows: true) else {
            return 1
        }
        while true {
            guard report(notice, representative: representative).show(isQuorate: notice.isQuorate, context) else {
                return 1
            }
            context.console.print()
            context.console.flush()
            guard let next = nextNotice() else { return 1 }
            notice = next
            if let votes {
                guard let node = nextRepresentative(votes) else { return 1 }
                representative = node
            }
        }
    }
}
