internal import Applications
internal import CIBReading
internal import PostgreSQLAgent
internal import PostgreSQLRules
internal import ToolSupport

/// What follows from the nodes' surveys for the setup of a database.
struct Adoption {
    let settings: DatabaseSettings
    /// The node that has the database.
    let source: String
    let own: DatabaseSurvey
    let others: [(node: String, survey: DatabaseSurvey)]

    /// The paths that must be the same on all nodes. Each node may have its own TLS key.
    var requiredFiles: [String] {
        own.ownFiles.isEmpty ? [settings.configurationDirectory].compactMap(\.self) : own.sharedFiles
    }

    /// Returns a problem if an earlier setup has recorded that this node lacks commits which another still has.
    func staleness(given recorded: [ReplicationRecord]) -> String? {
        let records = (recorded + ([own] + others.map(\.survey)).compactMap(\.written)).filter {
            $0.system == own.system
        }
        guard let latest = records.max(by: { $0.version < $1.version }), !latest.holders.contains(source),
            let holder = others.first(where: { latest.holders.contains($0.node) && $0.survey.system == own.system })
        else { return nil }
        return
            "\(holder.node) has commits that \(source) may lack. Run this command there, or move its data directory away to give them up"
    }

    /// What rules the setup out. Above all, it must never take an older or an empty database for the real one.
    var problems: [String] {
        // PostgreSQL would cut the name of the standby short, and then not recognize it.
        var problems = ([source] + others.map(\.node)).filter {
            AwaitedStandbys.applicationName(of: $0).utf8.count > 63
        }.map {
            "\($0): the name of this node is too long for PostgreSQL"
        }
        let directory = settings.dataDirectory
        if own.isStandby {
            problems.append(
                "\(source): \(directory) is a standby. Run this command on the primary. If this node was the last primary, and the "
                    + "database is stopped everywhere, remove \(directory)/standby.signal first")
        }
        for (node, other) in others {
            if other.release != own.release {
                problems.append("\(node) has PostgreSQL \(other.release), but \(source) has \(own.release)")
            } else if other.system != own.system, other.hasUserData {
                problems.append(
                    "\(node): \(directory) holds another database, which has data. To keep that one, run this command on \(node). "
                        + "Otherwise, stop it and move its directory away")
            } else if other.system == own.system, other.system != nil, other.checkpoint > own.checkpoint {
                problems.append(
                    "\(node): its copy of the database is newer than this one. Run this command on the node that has the latest commits"
                )
            } else if other.system == own.system, other.isRunning {
                // Commits might wait for a standby, even if the setup has to be undone.
                problems.append(
                    "\(node): a copy of the database is running. Stop it, because the cluster makes its own")
            }
        }
        return problems
    }

    /// The sentences of the plan.
    var steps: [String] {
        let (directory, name) = (settings.dataDirectory, "PostgreSQL \(own.release)")
        var steps = [
            own.system == nil
                ? "Create a \(name) database in \(directory) on \(source)."
                : "Adopt the \(name) database in \(directory) on \(source)."
        ]
        steps += own.changes.isEmpty ? [] : ["Set \(list(own.changes.map { "\($0) = \($1)" }.sorted(), last: "and"))."]
        if own.isRunning {
            steps.append(
                "Restart it, to take it over\(own.unit.map { " from \($0)" } ?? ""). Clients will be disconnected.")
        }
        steps.append("Run it with no environment variables but those in \(settings.environmentFile).")
        steps.append(
            "Create the roles \(DatabaseSettings.replicationRole) and \(DatabaseSettings.agentName), and a database for the latter. "
                + "Add lines for them to pg_hba.conf, pg_ident.conf and postgresql.conf.")
        steps +=
            settings.configurationDirectory.map { ["Copy \($0) to \(list(others.map(\.node), last: "and"))."] } ?? []
        for (node, other) in others {
            let kind = other.hasUserData ? "older copy" : "empty database"
            steps +=
                other.system == nil
                ? []
                : [
                    "\(other.isRunning ? "Stop the \(kind) on \(node), and move it" : "Move the \(kind) on \(node)") aside."
                ]
            steps.append("Copy the data to \(node).")
        }
        steps.append("Keep systemd from starting the database at boot. The cluster starts its backup timers instead.")
        return steps
    }
}
