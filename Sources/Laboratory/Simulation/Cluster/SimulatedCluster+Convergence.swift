internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Fencing
internal import Messaging

extension SimulatedCluster {
    /// Advances time in steps. Returns whether the condition became true within the limit.
    @discardableResult
    func advance(by step: Duration, atMost limit: Duration, until condition: () -> Bool) -> Bool {
        let end = now + limit
        while !condition(), now < end { advance(to: now + step) }
        return condition()
    }

    /// Checks that the cluster recovers once all faults have been repaired. All nodes must form one quorate ring within
    /// a time limit, and must still be in it after a further period without faults.
    func converge() {
        let start = now
        // A watchdog that is about to expire may still reset a node, and a slow fence device may still be at work.
        let bound =
            token * 12 + .seconds(2) + (watchdogLimits?.timeout ?? .zero) * 2 + max(.zero, deviceIsBusyUntil - now)
        advance(by: .milliseconds(20), atMost: bound) { isAgreed }
        guard isAgreed else {
            violations.append(.init(.convergence, at: now, "no common ring \(bound) after repair: \(disagreement)"))
            return
        }
        outcome.convergenceTime = now - start
        if hasManagers {
            checkRecovery()
            return
        }
        advance(to: now + .milliseconds(1000))
        isSending = false
        drainMessages()
        if !isAgreed {
            violations.append(.init(.convergence, at: now, "the ring of all nodes broke up again: \(disagreement)"))
        }
        if !faultInjection.forgesPackets { checkGroups() }
    }

    /// Advances time until no messages are in flight, which can take a while with many nodes.
    private func drainMessages() {
        let end = now + .seconds(60)
        var delivered: Int
        advance(to: now + token)
        repeat {
            delivered = orderChecker.deliveredCount
            advance(to: now + token)
        } while orderChecker.deliveredCount != delivered && now < end
    }

    /// Whether all nodes are in the same quorate ring.
    var isAgreed: Bool {
        let all = nodes.map(\.id)
        let ring = quorumChecker.view(of: nodes[0].id)?.ring
        return nodes.allSatisfy { node in
            guard let view = quorumChecker.view(of: node.id), let own = node.messaging?.node.quorumView else {
                return false
            }
            return view.ring == ring && own.ring == ring && view.members == all && view.isQuorate
        }
    }

    private var disagreement: String {
        nodes.map { node in
            guard let view = node.messaging?.node.quorumView else { return "\(node.id) has no ring" }
            return "\(node.id) is in \(view.ring) with \(view.members)\(view.isQuorate ? "" : ", not quorate")"
        }.joined(separator: "; ")
    }

    /// Checks that every client sees the actual members of its group. Call this after all joins, leaves and sends have
    /// stopped.
    func checkGroups() {
        let clients = nodes.flatMap(\.clients).filter { !$0.isLeaving }
        for client in clients {
            let expected = clients.filter { $0.group == client.group }.map(\.member).sorted()
            let seen = orderChecker.members(seenBy: client.member) ?? []
            if seen != expected {
                violations.append(
                    .init(
                        .convergence, at: now, "\(client.member) sees \(seen) in \(client.group) instead of \(expected)"
                    ))
            }
        }
    }
}
