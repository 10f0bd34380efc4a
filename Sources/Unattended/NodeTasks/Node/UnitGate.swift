internal import Agents
internal import Basics
package import CIBReading
internal import Linux
internal import NodeSupport
internal import ResourceHost
internal import XMLTree

/// The drop-in that keeps a unit from starting without a `StartGrant` or its mounts, no matter what asks for the start.
/// `GatePlan` decides which units have one, and `GateUpdate` writes them.
///
/// - Source: docs/reference/systemd-resources.md, "The gate".
package struct UnitGate {
    private static let heading = "# Lockstep manages this unit as the resource "
    private static let mountSetting = "AssertPathIsMountPoint="
    private static let grantSetting = "AssertPathExists="

    package internal(set) var unit: String
    package let resource: String
    /// The units whose grant opens the gate. The first is the resource's own.
    var openers: [String]
    var mounts: [String] = []
    /// Further lines for the section `[Unit]`.
    var dependencies: [String] = []

    /// The gates on this node, without their `dependencies`.
    package static var installed: [UnitGate] {
        ManagedDropIn.installed(named: StartGrant.gateFileName).compactMap { file in
            guard let lines = file.text?.split(separator: "\n") else { return nil }
            func values(of setting: String) -> [String] {
                lines.filter { $0.hasPrefix(setting) }.map { String($0.dropFirst(setting.count)) }
            }
            return UnitGate(
                unit: file.unit, resource: String(values(of: heading).first?.dropLast() ?? ""),
                openers: values(of: grantSetting).map { String($0.split(separator: "/").last ?? "") },
                mounts: values(of: mountSetting))
        }
    }

    /// Returns whether the administrator has decided that a resource has a gate, or `nil` if the default applies.
    package static func choice(in meta: [String: String]) -> Bool? {
        Bool(flagText: meta["start-gate"] ?? "") ?? (meta[DataPolicy.attribute] == nil ? nil : true)
    }

    /// Returns whether a resource has a gate on the nodes that manage it.
    package static func isWanted(for primitive: ConfiguredPrimitive, unit: String) -> Bool {
        primitive.ancestors.last?.name != "bundle" && !unit.contains("@.")
            && choice(in: primitive.meta) ?? !(primitive.isCloned || isVitalUnit(unit))
    }

    var file: ManagedDropIn { ManagedDropIn(unit: unit, fileName: StartGrant.gateFileName) }

    /// Whether the unit is the resource itself, rather than one that starts or stops with it.
    package var isMain: Bool { openers.first == unit }

    /// Returns a mount point that the gate asserts, and that has nothing mounted.
    package var missingMount: String? { unmounted(mounts).first }

    /// Starts the unit on this node with a grant, which stays until the cluster stops it or finds it stopped.
    ///
    /// - Parameter revokeOthers: Takes the other nodes' grants. This node has its own by then, so of two nodes that do this at
    ///   once, at least one loses it before its start.
    package func forceStart(revokeOthers: () throws -> Void) throws {
        let grant = StartGrant(of: unit)
        grant.give()
        do {
            try revokeOthers()
            try systemctl(["start", "--", unit], limit: UnitOperation.longestTimeout)
        } catch {
            if LocalUnits.state(of: unit)?.isAtRest == true { grant.revoke() }
            throw error
        }
    }

    var text: String {
        // Of the assertions that begin with a bar, one must hold.
        let grants = openers.map { Self.grantSetting + (openers.count > 1 ? "|" : "") + StartGrant(of: $0).path }
        let settings = ["[Unit]"] + dependencies + mounts.map { Self.mountSetting + $0 } + grants
        return """
            \(Self.heading)\(resource).
            # So that it never runs twice, it starts only where the cluster has started it.
            #   To see where it is running:   lockstep status
            #   To move it to another node:   lockstep resource move \(resource) NODE
            #   To start it in an emergency:  lockstep resource force-start \(resource)
            # \(StoredFormat.gate.word)
            \(settings.joined(separator: "\n"))

            """
    }
}
