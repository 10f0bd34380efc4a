import ClusterTypes
import XMLTree

/// That the devices of a node were seen to switch it off, when somebody tried them: when, and how they were configured.
///
/// It is kept as a permanent attribute of the node.
package struct FencingProof: Sendable, Equatable {
    package static let attribute = "fencing-proven"

    /// In seconds since the epoch.
    package var time: Int64
    /// A digest of the devices; see ``FencingConfiguration/devicesDigest(of:)``.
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

    /// The value of the attribute.
    package var text: String { "\(time)/" + String(devices, radix: 16) }
}

extension FencingConfiguration {
    /// What is known of the fencing of a node.
    package enum Standing: Sendable, Equatable {
        /// Nothing can switch it off.
        case impossible
        case neverProven
        /// It worked then, with devices that were configured in another way.
        case changedSince(Int64)
        /// It worked then.
        case proven(Int64)
    }

    /// The devices that switch a node off, best first: each way is done when all its devices have succeeded.
    package func ways(toFence node: String) -> [[String]] {
        let candidates = devices.filter {
            $0.agent != Self.watchdogAgent && $0.namedHosts?.contains(NodeName(node)) ?? true
        }
        return FencingPlan(self, target: node, action: .off, candidates: candidates.map(\.id)).ways.map { way in
            way.map(\.device)
        }
    }

    /// Whether some of these members can have a node switched off, as far as the configuration says.
    ///
    /// - Parameters:
    ///   - hasMajority: whether they have more than half of the votes, so that they may count on its watchdog.
    ///   - broken: devices that do not answer.
    package func canFence(
        _ node: String, from members: [String], hasMajority: Bool, without broken: Set<String> = []
    ) -> Bool {
        ways(toFence: node).contains { way in
            way.allSatisfy { id in
                if id == Self.watchdog { return hasMajority }
                guard !broken.contains(id), let device = device(id) else { return false }
                return members.contains { !device.bannedNodes.contains($0) }
            }
        }
    }

    package func standing(of node: String) -> Standing {
        guard !ways(toFence: node).isEmpty else { return .impossible }
        let attributes = nodes.first { $0.name == node }?.attributes ?? []
        let text = attributes.first { $0.name == FencingProof.attribute }?.value
        guard let proof = text.flatMap({ FencingProof($0) }) else { return .neverProven }
        return proof.devices == devicesDigest(of: node) ? .proven(proof.time) : .changedSince(proof.time)
    }

    /// A digest of all that decides how a node is switched off; delays do not.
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
