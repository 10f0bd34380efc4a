internal import CIBReading
internal import CommandSession
internal import Linux
internal import ToolSupport

/// What systemd and the package manager know about a unit.
///
/// - Source: systemd.unit(5), systemd.service(5) and systemd.exec(5).
struct UnitInspection {
    /// How many units are read to find indirect dependencies.
    private static let dependencyLimit = 10

    let name: String
    private let values: [String: String]

    init(_ name: String, _ units: UnitSettings) throws(InspectionFailure) {
        guard let values = units[name] else {
            throw InspectionFailure(command: "systemctl show \(name)", cause: nil)
        }
        (self.name, self.values) = (name, values)
    }

    private func words(_ properties: [String]) -> [String] {
        properties.flatMap { values[$0]?.split(separator: " ") ?? [] }.map(String.init).uniqued
    }

    /// Returns why the cluster could not watch the unit, with the remedy.
    func obstacle(hasCheck: Bool) -> String? {
        if let id = values["Id"], id != name { return "\(name) is another name for \(id). Use that name" }
        let (type, remains) = (values["Type"], values["RemainAfterExit"] == "yes")
        if type == "oneshot", !remains {
            return "\(name) runs once and exits. To run a job on only one node, see: crm help lock"
        }
        guard remains, !hasCheck, type == "oneshot" || type == "forking" && values["PIDFile"] == nil else { return nil }
        return "\(name) stays active even if what it has launched dies, so the cluster would not notice a crash. "
            + "Add a health check with --check"
    }

    // MARK: - Dependencies

    /// The units that would start this one even after it has been disabled.
    var starters: [String] {
        words(UnitSettings.starters).filter { !$0.hasSuffix(".target") || !isOnlyEnabled(in: $0) }
    }

    private func isOnlyEnabled(in target: String) -> Bool {
        func isLinked(_ target: Substring) -> Bool {
            ["wants", "requires", "upholds"].contains {
                linkTarget("/etc/systemd/system/\(target).\($0)/\(values["Id"] ?? name)") != nil
            }
        }
        // The status has a warning of its own for a unit that a generator attaches.
        return isLinked(target[...])
            || !["static", "disabled", "enabled", "linked", "indirect"].contains(
                properties("UnitFileState", ofUnit: name)?["UnitFileState"])
            || properties("Names", ofUnit: target)?["Names"]?.split(separator: " ").contains(where: isLinked) != false
    }

    /// Returns whether a unit is active, or will be after a boot. In doubt, it may.
    static func mayRun(_ unit: String) -> Bool {
        let state = properties("ActiveState,UnitFileState", ofUnit: unit)
        return state == nil || state?["ActiveState"] == "active" || state?["UnitFileState"] == "enabled"
    }

    /// Returns the cluster's units that this one depends on, and the other services that it does.
    func requirements(
        _ units: UnitSettings, through relations: [String] = UnitSettings.dependencies,
        isManaged: (_ unit: String) -> Bool
    ) throws(InspectionFailure) -> (
        managed: [String], others: [UnitInspection]
    ) {
        var (managed, read, seen, next) = ([String](), [self], Set([name]), 0)
        while next < read.count {
            for other in read[next].words(relations) where seen.insert(other).inserted {
                if isManaged(other) {
                    managed.append(other)
                } else if other.hasSuffix(".service"), !isSystemUnit(other),
                    read.count < Self.dependencyLimit, case let unit = try UnitInspection(other, units),
                    unit.values["FragmentPath"] != nil
                {
                    read.append(unit)
                }
            }
            next += 1
        }
        return (managed, Array(read.dropFirst()))
    }

    /// Whether it is a daemon, and not a job.
    var keepsRunning: Bool { values["Type"] != "oneshot" }

    // MARK: - Data

    /// Whether it serves directories that only its configuration names.
    var isFileServer: Bool {
        ["nfs-server", "proftpd", "pure-ftpd", "rsync", "rsyncd", "smb", "smbd", "tftpd-hpa", "vsftpd"].contains {
            name == $0 + ".service"
        }
    }

    /// Adds the directories that the unit declares, and those of its package. An empty one counts too, because many
    /// services write their data only from time to time, or when they stop.
    func addDirectories(to search: inout DataSearch) {
        for entry in words(["StateDirectory"]) { search.add(declared: "/var/lib/" + entry.prefix { $0 != ":" }) }
        let writable = words(["ReadWritePaths"]).map { String($0.drop { $0 != "/" }) }
        let package = values["FragmentPath"].flatMap(Self.package)
        let names = [String(name.prefix { $0 != "." && $0 != "@" }), values["User"], package?.name].compactMap(\.self)
        let conventional = names.flatMap { ["/var/lib/\($0)", "/var/spool/\($0)"] } + (package?.directories ?? [])
        for path in writable.filter({ !isPath($0, within: "/etc") }) + conventional where fileExists(path) {
            search.add(written: path)
        }
        search.add(
            workplaces: words(["WorkingDirectory", "ExecStart", "Environment"]).flatMap(DataSearch.paths),
            ownedBy: values["ActiveState"] == "active" || !keepsRunning ? nil : values["User"])
    }

    /// Returns the package that has installed a file, with its directories in /var/lib and /var/spool.
    private static func package(of file: String) -> (name: String, directories: [String])? {
        func lines(_ program: String, _ arguments: String...) -> [String]? {
            systemCommand(program, arguments).flatMap { $0.status == 0 ? $0.lines : nil }
        }
        // With a merged /usr, dpkg may know the file under either name.
        let plain = file.hasPrefix("/usr/") ? String(file.dropFirst(4)) : file
        guard plain.hasPrefix("/lib/"),
            let owner =
                (lines("dpkg-query", "--search", plain) ?? lines("dpkg-query", "--search", "/usr" + plain)
                ?? lines("rpm", "--query", "--queryformat=%{NAME}", "--file", file))?.last
        else { return nil }
        let name = String(owner.prefix { $0 != ":" })
        let files = lines("dpkg-query", "--listfiles", name) ?? lines("rpm", "--query", "--list", name) ?? []
        // Many packages, such as bind9, create their directory in a script.
        let script = (lines("dpkg-query", "--control-show", name, "postinst") ?? []).filter {
            !trimmed($0).hasPrefix("#")
        }
        let directories = (files + script.flatMap(DataSearch.paths)).filter {
            $0.hasPrefix("/var/lib/") || $0.hasPrefix("/var/spool/")
        }
        return (name, directories.filter { $0.split(separator: "/").count == 3 })
    }
}

/// Returns whether a unit is part of the operating system or of the cluster, and so must run on every node.
package func isSystemUnit(_ unit: String) -> Bool {
    ["lockstep", "lockstepd", "corosync", "pacemaker", "dbus"].contains { unit == $0 + ".service" }
        || unit.hasPrefix("systemd-") || unit.hasSuffix(".target")
}

extension ApplicationCatalog {
    /// Returns the other applications whose recovery would make systemd start a unit among some resources. It asks the
    /// systemd of this node, and only if an application depends on one of them. If systemd does not answer, that
    /// application counts.
    package func starters(of ids: [String]) -> [String] {
        let (named, units) = (Set(ids.flatMap(primitives(in:)).map(\.id)), UnitSettings())
        var required: [String: [String]] = [:]
        for application in applications
        where !named.contains(application.id) && ids.contains(where: { isDependent(application.id, on: $0) }) {
            guard let name = application.workload.unit else { continue }
            let found = try? UnitInspection(name, units).requirements(
                units, through: UnitSettings.startedDependencies, isManaged: { resource(ofUnit: $0) != nil })
            required[application.id] = found?.managed.compactMap(resource(ofUnit:)) ?? Array(named)
        }
        var reached = named
        while let next = required.first(where: { !reached.contains($0.key) && !reached.isDisjoint(with: $0.value) }) {
            reached.insert(next.key)
        }
        return reached.subtracting(named).sorted().compactMap(primitive)
            .filter { $0.isManaged && $0.meta["target-role"]?.lowercased() != "stopped" }.map(\.id)
    }
}
