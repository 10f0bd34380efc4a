internal import Glibc
internal import Linux
internal import NodeSupport

/// The distribution's unit for a database. The cluster runs the server without it, so it stands in for it towards the units
/// that depend on it, such as Debian's backup timers.
///
/// - Source: systemd.unit(5), and the units of postgresql-common 248.
struct DistributionUnit {
    private static let types = [".service", ".timer", ".socket", ".path"]

    private let name: String
    private let server: LocalServer
    private let relations: [String: String]

    /// Returns `nil` if there is no such unit.
    init?(of server: LocalServer, _ local: LocalNode) throws {
        let debian = server.settings.debianInstance.map { "postgresql@\($0.release)-\($0.name).service" }
        guard local.hasServiceManager,
            let name = try server.unit ?? debian ?? server.usualUnits().first.map({ $0 + ".service" })
        else { return nil }
        guard
            let relations = properties(
                "RequiredBy,BoundBy,ConsistsOf,RequisiteOf,WantedBy,Wants,DropInPaths", ofUnit: name)
        else {
            throw databaseFailure("cannot tell which units depend on \(name). To see why, run: systemctl show \(name)")
        }
        (self.name, self.server, self.relations) = (name, server, relations)
    }

    private func related(_ kinds: String...) -> [String] {
        kinds.flatMap { relations[$0]?.split(separator: " ") ?? [] }.map(String.init)
            .filter { $0 != "postgresql.service" && Self.types.contains(where: $0.hasSuffix) }.uniqued
    }

    private static func startsAtBoot(_ unit: String) -> Bool {
        properties("WantedBy", ofUnit: unit)?["WantedBy"]?.contains(".target") == true
    }

    /// The units whose start would also start this one.
    private var starters: [String] { related("RequiredBy", "BoundBy", "WantedBy") }

    /// Throws if a unit runs only while this one is active.
    private func requireNoBoundUnit() throws(CommandFailure) {
        guard let other = related("BoundBy", "RequisiteOf").first else { return }
        throw databaseFailure(
            "\(other) requires \(name), which stays stopped under the cluster, so it cannot run. Remove that dependency"
        )
    }

    /// Throws if the setup would stop another unit, or keep it from running.
    ///
    /// - Returns: Warnings about the units that start this one before the cluster can prevent it.
    func examineForSetup() throws -> [String] {
        try requireNoBoundUnit()
        for other in related("RequiredBy", "ConsistsOf")
        where properties("ActiveState", ofUnit: other)?["ActiveState"] == "active" {
            throw databaseFailure(
                "\(other) requires \(name), which stays stopped under the cluster, so it would stop too. Remove that dependency first"
            )
        }
        return starters.filter(Self.startsAtBoot).map {
            "\($0) starts \(name) at boot, outside the cluster. Remove that dependency on every node"
        }
    }

    /// Starts the units that this one wants, once for each start of the server, as systemd would.
    ///
    /// - Parameter resources: The units that the cluster manages.
    /// - Throws: Also if a unit cannot run.
    func standIn(_ keeper: KeeperProcess, except resources: [String]) throws {
        if !starters.isEmpty { try disarm(keeper) }
        if let run = server.postmaster?.run, run != keeper.runWithUnits {
            let wanted = related("Wants").filter {
                !resources.contains($0) && !Self.startsAtBoot($0)
                    && properties("LoadState", ofUnit: $0)?["LoadState"] == "loaded"
            }
            if !wanted.isEmpty {
                try systemctl(["start", "--no-block", "--"] + wanted)
                server.log("started \(list(wanted, last: "and")), in place of \(name)")
            }
            keeper.runWithUnits = run
        }
        try requireNoBoundUnit()
    }

    /// Has systemd skip the unit while the data is the cluster's. A backup would otherwise start a server that the cluster
    /// has stopped, or is repairing. Unlike a failed start, a skipped one lets the units that require it run.
    ///
    /// Nothing has to remove the file: it has no effect on a database that was handed back, and a reboot deletes it.
    private func disarm(_ keeper: KeeperProcess) throws {
        let path = "/run/systemd/system/\(name).d/zz-lockstep-runs-this-database.conf"
        let conditions = [keeper.phaseFile, server.directory.labelFile].map {
            "ConditionPathExists=!\($0.replacing("%", with: "%%"))\n"
        }
        let text =
            "# Lockstep runs this database. To see where, run: lockstep postgresql status\n[Unit]\n"
            + conditions.joined()
        guard (try? File.readText(path)) != text || relations["DropInPaths"]?.contains(path) != true else { return }
        try Directory.create(parentDirectory(of: path), mode: 0o755)
        try File.replace(path, with: Array(text.utf8), permissions: .exactly(0o644), isDurable: false)
        try systemctl(["daemon-reload"])
    }
}
