import Basics
import XMLTree

/// A record of a successful fencing test: when it took place and how the node's devices were configured.
///
/// It is stored as a permanent node attribute.
package struct FencingTestRecord: Sendable, Equatable {
    package static let attribute = "fencing-proven"

    /// The time of the test in seconds since the epoch.
    package var time: Int64
    /// A digest of the node's fence device configuration at the time of the test; see
    /// ``FencingConfiguration/devicesDigest(of:)``.
    package var devices: UInt64

    package init(time: Int64, devices: UInt64) {
        self.time = time
        self.devices = devices
    }

    package init?(_ text: String) {
        let parts = text.split(separator: "/")
        guard parts.count == 2, let time = Int64(parts[0]), let devices = UInt64(parts[1], radix: 16) else {
            return nil
        }
        self.init(time: time, devices: devices)
    }

    /// The record as stored in the node attribute: `TIME/DIGEST`, with the digest in hexadecimal.
    package var text: String { "\(time)/" + String(devices, radix: 16) }
}

extension FencingConfiguration {
    /// Whether fencing is configured for a node and has been tested.
    package enum TestStatus: Sendable, Equatable {
        /// No device can fence the node.
        case impossible
        case neverTested
        /// Fencing was tested at the given time, but the device configuration has changed since.
        case changedSince(Int64)
        /// Fencing was tested at the given time.
        case verified(Int64)
    }

    /// Returns the alternative lists of devices that can fence a node, best first. All devices of a list must succeed.
    package func ways(toFence node: String) -> [[String]] {
        let candidates = devices.filter {
            $0.agent != Self.watchdogAgent && $0.namedHosts?.contains(NodeName(node)) ?? true
        }
        return FencingTopologyPlan(self, target: node, action: .off, candidates: candidates.map(\.id)).ways.map { way in
            way.map(\.device)
        }
    }

    /// Whether the configuration allows any of the given members to fence a node.
    ///
    /// - Parameters:
    ///   - hasMajority: Whether the members have more than half of the votes, which watchdogs require.
    ///   - broken: The devices that are not responding.
    package func canFence(
        _ node: String, from members: [String], hasMajority: Bool, without broken: Set<String> = []
    ) -> Bool {
        ways(toFence: node).filter { !onlyCutsOff($0) }.contains { way in
            way.allSatisfy { id in
                if id == Self.watchdog { return hasMajority }
                guard !broken.contains(id), let device = device(id) else { return false }
                return members.contains { !device.bannedNodes.contains($0) }
            }
        }
    }

    package func testStatus(of node: String) -> TestStatus {
        guard !ways(toFence: node).isEmpty else { return .impossible }
        let attributes = nodes.first { $0.name == node }?.attributes ?? []
        let text = attributes.first { $0.name == FencingTestRecord.attribute }?.value
        guard let proof = text.flatMap({ FencingTestRecord($0) }) else { return .neverTested }
        return proof.devices == devicesDigest(of: node) ? .verified(proof.time) : .changedSince(proof.time)
    }

    /// Returns a digest of all settings that determine how a node is fenced, except delays.
    package func devicesDigest(of node: String) -> UInt64 {
        var digest = FNV1a()
        for way in ways(toFence: node) {
            digest.add("way".utf8)
            for id in way {
                digest.add("\(id)\n\(device(id)?.agent ?? "")\n".utf8)
                for parameter in device(id)?.parameters ?? [] where !parameter.name.hasPrefix("pcmk_delay") {
                    digest.add("\(parameter.name)=\(parameter.value)\n".utf8)
                }
            }
        }
        return digest.value
    }
}
