internal import Basics
internal import CIBReading

/// A way of fencing that does not prove a node harmless. The administrator accepts one by naming it in the cluster option
/// `acknowledged-risks`.
package enum FencingRisk: String, Sendable, CaseIterable {
    /// A node that is only cut off from storage keeps its addresses and services, at least until it notices a loss of quorum.
    case storageFencing = "storage-fencing"
    /// A watchdog stands still while its virtual machine is paused.
    case pausedMachine = "paused-vm"
    /// A node keeps its power if only one of its supplies is cut.
    case separatePDUs = "separate-pdus"
    /// Some agents report "off" for a suspended guest, or for a state that they do not know, and then do nothing.
    case unverifiedOff = "unverified-off"

    static func accepted(in reader: ConfigurationReader) -> Set<FencingRisk> {
        Set(reader.acknowledgedRisks.compactMap(Self.init(rawValue:)))
    }
}

extension FencingDevice {
    /// Whether the configuration shows that the device only cuts a node off from storage or the network.
    var leavesNodeRunning: Bool { unfences || KnownFenceAgent(agent).leavesNodeRunning }
}

extension FencingConfiguration {
    /// Whether these devices are not enough to fence a node, because they leave it running.
    ///
    /// - Parameter leavesNodeRunning: Tells that of one device.
    func onlyCutsOff(_ way: [String], leavesNodeRunning: (FencingDevice) -> Bool = { $0.leavesNodeRunning }) -> Bool {
        let acting = way.map(device).filter { $0.map { KnownFenceAgent($0.agent).isPrecondition } != true }
        return !acceptedRisks.contains(.storageFencing) && !acting.isEmpty
            && acting.allSatisfy { $0.map(leavesNodeRunning) == true }
    }

    /// Returns the `ways(toFence:)` that are tried in a partitioned pair, which cannot count on a watchdog.
    package func waysInPair(toFence node: String) -> [[String]] {
        ways(toFence: node).filter { way in !onlyCutsOff(way.filter { $0 != Self.watchdog }) }
    }

    /// Whether the node has fence devices, but they only cut it off from storage.
    package func hasOnlyStorageFencing(_ node: String) -> Bool {
        let usable = waysInPair(toFence: node)
        return usable.count < ways(toFence: node).count && !usable.contains(where: stopsRunningNode)
    }

    /// Whether a watchdog may fence the node, and no device could stop it from outside. SBD's disk only carries a message,
    /// and otherwise relies on the watchdog.
    package func reliesOnWatchdogAlone(_ node: String) -> Bool {
        let ways = ways(toFence: node)
        return !ways.contains(where: stopsRunningNode)
            && ways.joined().contains { id in
                id == Self.watchdog || device(id).map { KnownFenceAgent($0.agent).reliesOnWatchdog } == true
            }
    }

    /// Whether a device can stop the node from outside, even while it is paused.
    package func canStopFromOutside(_ node: String) -> Bool { ways(toFence: node).contains(where: stopsRunningNode) }

    /// Returns the PDUs that name a node, if one of its fencing levels relies on only some of them.
    package func separatePDUs(of node: String) -> [String] {
        let supplies = devices.filter { $0.isPowerSupply(of: node) }
        func addresses(_ devices: [FencingDevice]) -> Set<String> {
            Set(devices.map { $0["ip"] ?? $0["ipaddr"] ?? $0.id })
        }
        let isSplit = ways(toFence: node).contains { way in
            let own = supplies.filter { way.contains($0.id) }
            let others = way.filter { id in !own.contains { $0.id == id } }
            return !own.isEmpty && addresses(own) != addresses(supplies) && !stopsRunningNode(others)
        }
        return isSplit && !acceptedRisks.contains(.separatePDUs) ? supplies.map(\.id) : []
    }

    private func stopsRunningNode(_ way: [String]) -> Bool {
        way.compactMap(device).contains {
            DeviceOptions(device: $0, metadata: nil).switchesPower && !KnownFenceAgent($0.agent).reliesOnWatchdog
                && $0.agent != Self.watchdogAgent
        }
    }
}

extension FencingDevice {
    /// Whether the device is a PDU that is configured to switch an outlet of this node.
    func isPowerSupply(of node: String) -> Bool {
        KnownFenceAgent(agent).isPDU && namedHosts?.contains(NodeName(node)) == true
    }
}
