internal import CommandSession
internal import Glibc
internal import Linux
package import ToolSupport

func systemctl(_ words: [String]) throws(CommandFailure) {
    let result = systemCommand("systemctl", ["--quiet"] + words, limit: .seconds(45))
    guard result?.status == 0 else { throw CommandFailure(.failure, result?.lines.last ?? "systemctl did not finish") }
}

/// The settings of units for one check. Starting `systemctl` for each unit would cost more than all monitors together.
final class UnitSettings {
    static let starters = ["TriggeredBy", "RequiredBy", "WantedBy", "BoundBy", "UpheldBy"]
    static let startedDependencies = ["Requires", "BindsTo", "Wants", "Upholds"]
    static let dependencies = startedDependencies + ["Requisite", "PartOf"]
    private static let others = [
        "Id", "LoadState", "Type", "RemainAfterExit", "PIDFile", "FragmentPath", "User", "DynamicUser",
        "ActiveState", "StateDirectory",
        "ReadWritePaths", "WorkingDirectory", "ExecStart", "Environment", "RootDirectory", "RootImage", "BindPaths",
        "BindReadOnlyPaths", "EnvironmentFiles",
    ]
    private static let names = (starters + dependencies + others).joined(separator: ",")

    private var known: [String: [String: String]] = [:]

    func read(_ units: [String]) {
        guard !units.isEmpty else { return }
        for values in properties(Self.names, ofUnits: units) ?? [] { known[values["Id"] ?? ""] = values }
    }

    /// The settings that are not empty, or `nil` if systemd does not answer or rejects the name.
    subscript(unit: String) -> [String: String]? {
        if known[unit] == nil { known[unit] = properties(Self.names, ofUnit: unit) }
        return known[unit]
    }
}

/// Returns the active services that systemd would stop together with a unit.
func activeDependents(of unit: String) -> [String] {
    var (found, next) = ([unit], 0)
    while next < min(found.count, 100) {
        let lists = properties("RequiredBy,BoundBy,ConsistsOf", ofUnit: found[next]) ?? [:]
        found += lists.values.flatMap { $0.split(separator: " ") }.map(String.init).uniqued.filter {
            $0.hasSuffix(".service") && !found.contains($0)
                && properties("ActiveState", ofUnit: $0)?["ActiveState"] == "active"
        }
        next += 1
    }
    return Array(found.dropFirst())
}

/// Keeps systemd on this host from starting a unit at boot. Returns whether the unit was enabled.
///
/// `systemctl disable` also deletes the link through which systemd knows a unit file outside its own directories, so that
/// link is put back. Its aliases, which other units may require, move to a directory where they do not count as enabling it.
package func disableAtBoot(_ name: String, alsoStop: Bool) throws(CommandFailure) -> Bool {
    guard systemCommand("systemctl", ["is-enabled", "--", name])?.lines.first == "enabled",
        let unit = properties("Id", ofUnit: name)?["Id"]
    else { return false }
    let template = unit.firstIndex(of: "@").map { unit[...$0] + unit[(unit.lastIndex(of: ".") ?? unit.endIndex)...] }
    var links = [unit, template.map(String.init)].compactMap { $0.map { "/etc/systemd/system/" + $0 } }
        .compactMap { path in linkTarget(path).map { (path: path, target: $0) } }
    for alias in aliases(of: unit) where linkTarget(alias.keptPath) != alias.target {
        try? Directory.create(parentDirectory(of: alias.keptPath), mode: 0o755)
        if linkTarget(alias.keptPath) != nil { unlink(alias.keptPath) }
        // With a read-only /usr/local, the unit still looks enabled, but nothing starts it at boot.
        if symlink(alias.target, alias.keptPath) != 0 { links.append((alias.path, alias.target)) }
    }
    defer {
        for link in links { symlink(link.target, link.path) }
        try? systemctl(["daemon-reload"])
    }
    try systemctl(["disable", "--no-reload"] + (alsoStop ? ["--now"] : []) + ["--", unit])
    return true
}

/// Reverts `disableAtBoot`.
func enableAtBoot(_ unit: String) throws(CommandFailure) {
    try systemctl(["enable", "--", unit])
    for alias in aliases(of: unit) where linkTarget(alias.keptPath) == alias.target { unlink(alias.keptPath) }
}

/// Returns the aliases of an enabled unit, except those for D-Bus, which would let any client start it.
private func aliases(of unit: String) -> [(path: String, keptPath: String, target: String)] {
    (properties("Names", ofUnit: unit)?["Names"] ?? "").split(separator: " ")
        .filter { $0 != unit && !$0.hasPrefix("dbus-") }
        .compactMap { name in
            let path = "/etc/systemd/system/" + name
            return linkTarget(path).map { (path, "/usr/local/lib/systemd/system/\(name)", $0) }
        }
}
