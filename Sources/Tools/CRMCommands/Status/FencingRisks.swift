package import CorosyncConf
package import Fencing
internal import ToolSupport

/// What the status, setup and the migration say about fencing that does not prove a node harmless.
package struct FencingRisks {
    /// A problem, as a clause that begins with a node's name, and the sentences that say what to do.
    package typealias Finding = (problem: String, remedy: String)

    private let fencing: FencingConfiguration
    private let programName: String

    package init(_ fencing: FencingConfiguration, programName: String) {
        (self.fencing, self.programName) = (fencing, programName)
    }

    /// The nodes that nothing can stop, and that are therefore not fenced.
    package func storageAlone(_ settings: ClusterSettings) -> Finding? {
        let all = settings.nodes.map(\.name)
        func leavesMajority(_ node: String) -> Bool {
            settings.votes(of: all.filter { $0 != node }, among: all).isMajority
        }
        let exposed = all.filter { node in
            all.count > 1 && fencing.hasOnlyStorageFencing(node)
                && !(leavesMajority(node) && fencing.reliesOnWatchdogAlone(node))
        }
        guard !exposed.isEmpty else { return nil }
        let watchdog =
            all.count == 2
            ? "a witness (\(programName) fencing setup witness HOST)"
            : "watchdogs (\(programName) fencing setup watchdog)"
        return (
            "\(list(exposed, last: "and")) can only be cut off from storage, which leaves addresses and services running, "
                + "so a failed node will not be fenced and its resources will stay down",
            "Add a device that switches power (\(programName) fencing setup AGENT) or \(watchdog). If nothing can do "
                + "harm without the storage, run: \(acknowledge(.storageFencing))"
        )
    }

    /// The virtual machines that a watchdog has to fence without the help of a device.
    ///
    /// - Parameter isPlanned: Whether the watchdogs are about to be set up.
    package func pausedWatchdogs(of machines: [String], isPlanned: Bool = false) -> Finding? {
        let exposed = machines.filter {
            isPlanned ? !fencing.canStopFromOutside($0) : fencing.reliesOnWatchdogAlone($0)
        }
        guard !exposed.isEmpty, !fencing.acceptedRisks.contains(.pausedMachine) else { return nil }
        let subject = exposed.count == 1 ? "is a virtual machine" : "are virtual machines"
        return (
            "\(list(exposed, last: "and")) \(subject), and a watchdog is paused together with its machine, so resources "
                + "can run twice after a long pause",
            "Add the hypervisor's fence agent (\(programName) fencing setup AGENT). To accept the risk instead, run: "
                + acknowledge(.pausedMachine)
        )
    }

    /// The first node that has a fencing level with only some of its PDUs.
    var separatePDUs: Finding? {
        guard let node = fencing.nodes.map(\.name).first(where: { !fencing.separatePDUs(of: $0).isEmpty }) else {
            return nil
        }
        return (
            "\(node) has the PDUs \(list(fencing.separatePDUs(of: node), last: "and")), but a fencing level switches only "
                + "some of them, so it may keep its power and resources can run twice",
            "Put them into one level of fencing_topology (\(programName) configure edit). If each cuts all of its power, "
                + "run: \(acknowledge(.separatePDUs))"
        )
    }

    private func acknowledge(_ risk: FencingRisk) -> String { "\(programName) check acknowledge \(risk.rawValue)" }
}
