internal import Agents
internal import Basics

/// A live migration as libvirt makes it: the guest runs on the target when `migrate_to` ends, and `migrate_from` only
/// checks that.
struct LiveMigration {
    let target: Int
    /// The migration fails if the target has lost power since it began.
    let targetPowerCycle: UInt32
    /// Whether the guest arrives even if the agent reports a failure.
    let arrivesAnyway: Bool
}

extension SimulatedCluster {
    /// Returns the migration that a `migrate_to` action begins, and checks `migration-limit`.
    func beginMigration(_ invocation: AgentInvocation, from node: Int) -> LiveMigration? {
        let name = invocation.variable("OCF_RESKEY_CRM_meta_migrate_target")
        guard let target = nodes.indices.first(where: { self.name($0) == name }) else { return nil }
        trace(node, "begins a migration to \(name)")
        if site?.limitsMigrations == true, nodes[node].machine.actions.hasAwaited("migrate_to") {
            violations.append(.init(.actionLimits, at: now, "\(self.name(node)) begins a second migration"))
        }
        return LiveMigration(
            target: target, targetPowerCycle: nodes[target].machine.powerCycle,
            arrivesAnyway: randomOperator?.hosts.chance(0.5) == true)
    }

    /// Moves a guest to its target. Returns `false` if that is not possible.
    func completeMigration(_ migration: LiveMigration, of resource: String, with parameter: String, from node: Int)
        -> Bool
    {
        let (source, target) = (nodes[node].machine, nodes[migration.target].machine)
        guard source.holds(resource), source.parameters[resource]?.contains(parameter) == true, target.isOn,
            target.hasStorage, target.powerCycle == migration.targetPowerCycle
        else { return false }
        trace(node, "has migrated \(resource) to \(name(migration.target))")
        nodes[node].machine.deactivate(resource, with: parameter)
        activityChecker.stopped(resource, on: nodes[node].id)
        beginStart(resource, on: migration.target)
        nodes[migration.target].machine.activate(resource, with: parameter)
        return true
    }
}
