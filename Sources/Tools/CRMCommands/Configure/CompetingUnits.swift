internal import APIClient
internal import Agents
internal import Applications
internal import CIBReading
package import CRMSyntax
package import CommandSession
internal import NodeTasks
internal import ToolSupport
package import XMLTree

// A service that the cluster manages must not also be started by systemd, or it would run on the wrong nodes.

extension ConfigurationDraft {
    package var primitiveElements: [XMLElement] { resourceIDs.compactMap(resource).filter { $0.name == "primitive" } }

    /// The systemd units that start the same services as the configured resources.
    package var competingUnits: [String] { primitiveElements.compactMap(agent).flatMap(\.competingUnits).uniqued }
}

/// The units on this host that systemd would start at boot, although the cluster starts their service.
package struct CompetingUnits {
    private let session: Session

    package init(_ session: Session) { self.session = session }

    /// Returns a warning for each unit that is enabled at boot on this host, and may compete with one of these primitives. The
    /// nodes disable those that certainly do.
    package func warnings(about primitives: [XMLElement]) -> [String] {
        let units = primitives.flatMap { element -> [String] in
            guard let agent = AgentReference(of: element), agent.standard == .ocf else { return [] }
            let parameters = element.values(in: "instance_attributes").map { ($0.name, $0.value) }
            return PackagedService.isMeant(by: Dictionary(parameters) { $1 }, of: agent) ? [] : agent.competingUnits
        }.uniqued
        guard !units.isEmpty, hasServiceManager(session), session.place == .cluster else { return [] }
        return units.filter(isEnabledAtBoot).map {
            "systemd starts \($0) at boot. If that is the cluster's instance, run on every node: systemctl disable \($0)"
        }
    }

    /// Returns whether systemd starts the unit at boot. It checks the output of `systemctl is-enabled`, whose exit
    /// status is also 0 for static and alias units, which cannot be disabled.
    private func isEnabledAtBoot(_ unit: String) -> Bool {
        runShellLine("[ \"$(systemctl is-enabled \"$1\" 2>/dev/null)\" = enabled ]", unit)
    }

    /// Disables units on this host, and also stops them if `alsoStop` is true.
    ///
    /// - Returns: The units that were enabled.
    @discardableResult package func disable(_ units: [String], alsoStop: Bool) -> [String] {
        let found = units.filter(isEnabledAtBoot)
        for unit in found {
            guard (try? disableAtBoot(unit, alsoStop: alsoStop)) == true else {
                session.console.warning(
                    "\(unit) still starts at boot. To disable it, run: systemctl disable --now \(unit)")
                continue
            }
            session.console.note("disabled \(unit) in systemd because the cluster now starts it")
        }
        return found
    }
}
