internal import APIMessages
internal import Basics
internal import ResourceManager

extension SimulatedCluster {
    /// Crashes one daemon of a quiet cluster, or all, and restarts them as systemd would. No host may be fenced or reset, and
    /// no resource started or stopped. Returns `false` after a violation.
    func surviveCrash() -> Bool {
        // An impatient node does not wait for a restart.
        guard !options.hasImpatientNodes, options.seed.isMultiple(of: 2) || options.selfTest == .restartLate else {
            return true
        }
        func isQuiet() -> Bool {
            deviceIsBusyUntil < now
                && nodes.allSatisfy { host in
                    guard let status = host.manager?.core.status else { return false }
                    return status.activity == .idle && status.isQuorate && status.memberNodes.count == nodes.count
                        && status.fencing.isEmpty && !host.isAskedToStop && host.diskHangsUntil < now
                        && host.diskIsFreeAt < now
                }
        }
        guard advance(by: .milliseconds(100), atMost: .seconds(5), until: isQuiet), isSettled else { return true }
        // The next daemon gets a new copy of the CIB, which would hide a difference.
        checkReplicas()
        func record() -> [[Int]] { nodes.map { [Int($0.machine.powerCycle), $0.machine.actions.count] } }
        var generator = SeededGenerator(seed: options.seed ^ 0x6372_6173)
        let (before, victims) = (
            record(), generator.chance(0.3) ? Array(nodes.indices) : [generator.below(nodes.count)]
        )
        traceCluster("the daemons of \(victims.map(name)) crash in a quiet cluster")
        for victim in victims {
            stopDaemon(victim)
            let delay = options.selfTest == .restartLate ? token * 10 : generator.duration(in: token / 30...token / 10)
            schedule(.machineStarts(node: victim), after: delay)
        }
        guard waitUntilSettled(for: token * 3) != nil else { return false }
        guard record() != before else { return true }
        let text =
            "a crash on \(victims.map(name)) has changed the hosts' boots and actions from \(before) to \(record())"
        violations.append(.init(.harmlessCrash, at: now, text))
        return false
    }
}
