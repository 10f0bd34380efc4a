package import CommandSession
internal import CorosyncConf
internal import Fencing
internal import Scheduler
internal import ToolSupport

/// The fence devices that would fail together with some nodes, because they depend on the same power supply or host.
struct PowerDependence: Equatable {
    let devices: Set<String>
    /// Whether the nodes are virtual machines, and the devices need their hypervisor.
    let isVirtual: Bool

    /// Returns `nil` if no device of these nodes is known to fail with them.
    init?(of nodes: [String], in fencing: FencingConfiguration) {
        let dependent = nodes.flatMap { fencing.ways(toFence: $0).joined() }.compactMap(fencing.device)
            .filter { [.sharedWithNode, .sharedWithHost].contains($0.power) }
        if dependent.isEmpty { return nil }
        devices = Set(dependent.map(\.id))
        isVirtual = dependent.contains { $0.power == .sharedWithHost }
    }

    /// What happens, as a clause that can follow "If NODE".
    var event: String {
        isVirtual ? "loses power together with its host and hypervisor" : "loses power together with its BMC"
    }

    /// Returns the sentences that say how to get a second way of fencing.
    func remedy(_ status: ClusterStatus, _ settings: ClusterSettings?, programName: String) -> String {
        let isPair = status.nodes.count { $0.kind == .member } == 2 && settings?.quorum.device == nil
        let setup = "\(programName) fencing setup"
        let fallback =
            status.summary.options.countsOnWatchdogs && (!isPair || settings?.witness != nil)
            ? "make \"watchdog\" the last fencing level (\(programName) configure edit)"
            : isPair ? "add a witness (\(setup) witness HOST)" : "add watchdog fencing (\(setup) watchdog)"
        let device = isVirtual ? "a shared disk (\(setup) fence_sbd)" : "a PDU (\(setup) AGENT)"
        return
            "To recover from that, \(fallback), or add \(device). If the fence device cannot fail with the node, run: "
            + "\(programName) resource meta \(devices.count == 1 ? devices.joined() : "DEVICE") set independent-power true"
    }
}

/// Returns a warning, with its remedy, if the only devices that can fence a node would lose power together with it.
package func powerLossWarning(_ present: ClusterSnapshot, _ session: Session) -> String? {
    let fencing = present.fencing()
    let members = present.status.nodes.filter { $0.kind == .member }.map(\.name)
    let settings = try? LocalCorosyncConfiguration(session).settings
    let exposed = members.filter { node in
        let others = members.filter { $0 != node }
        let hasMajority = settings?.votes(of: others, among: members).isMajority ?? true
        return PowerDependence(of: [node], in: fencing).map {
            !fencing.canFence(node, from: others, hasMajority: hasMajority, without: $0.devices)
        } ?? false
    }
    guard members.count > 1, let dependence = PowerDependence(of: exposed, in: fencing) else { return nil }
    return "if \(list(exposed, last: "or")) \(dependence.event), it cannot be fenced, and its resources stay down. "
        + dependence.remedy(present.status, settings, programName: session.programName)
}
