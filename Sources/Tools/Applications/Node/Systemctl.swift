internal import Glibc
internal import Linux
package import ToolSupport

func systemctl(_ words: [String]) throws(CommandFailure) {
    let result = systemCommand("systemctl", ["--quiet"] + words, limit: .seconds(45))
    guard result?.status == 0 else { throw CommandFailure(.failure, result?.lines.last ?? "systemctl did not finish") }
}

/// Returns the properties of a unit that are not empty, or `nil` if systemd does not answer or rejects the name.
func properties(_ names: String, ofUnit unit: String) -> [String: String]? {
    properties(names, ofUnits: [unit]).map { $0.first ?? [:] }
}

private func properties(_ names: String, ofUnits units: [String]) -> [[String: String]]? {
    guard let shown = systemCommand("systemctl", ["show", "--property=" + names, "--"] + units, keepsEmptyLines: true),
        shown.status == 0
    else { return nil }
    return shown.lines.split(separator: "").map { lines in
        let pairs = lines.map { $0.split(separator: "=", maxSplits: 1) }.filter { $0.count == 2 }
        return Dictionary(pairs.map { (String($0[0]), String($0[1])) }) { first, _ in first }
    }
}

/// The settings of units for one check. Starting `systemctl` for each unit would cost more than all monitors together.
final class UnitSettings {
    static let starters = ["TriggeredBy", "RequiredBy", "WantedBy", "BoundBy", "UpheldBy"]
    static let dependencies = ["Requires", "BindsTo", "Requisite", "Wants", "Upholds", "PartOf"]
    private static let others = [
        "Id", "LoadState", "Type", "RemainAfterExit", "PIDFile", "FragmentPath", "User", "DynamicUser",
        "ActiveState", "StateDirectory",
        "ReadWritePaths", "WorkingDirectory", "ExecStart", "Environment", "RootDirectory", "RootImage", "BindPaths",
        "BindReadOnlyPaths",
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
    let links = [unit, template.map(String.init)].compactMap { $0.map { "/etc/systemd/system/" + $0 } }
        .compactMap { path in linkTarget(path).map { (path: path, target: $0) } }
    // The aliases for D-Bus would let any client start it.
    let aliases = (properties("Names", ofUnit: unit)?["Names"] ?? "").split(separator: " ")
        .filter { $0 != unit && !$0.hasPrefix("dbus-") }
        .compactMap { alias in linkTarget("/etc/systemd/system/" + alias).map { (name: alias, target: $0) } }
    defer {
        for link in links { symlink(link.target, link.path) }
        for alias in aliases {
            let directory = "/usr/local/lib/systemd/system"
            try? Directory.create(directory, mode: 0o755)
            symlink(alias.target, "\(directory)/\(alias.name)")
        }
        try? systemctl(["daemon-reload"])
    }
    try systemctl(["disable", "--no-reload"] + (alsoStop ? ["--now"] : []) + ["--", unit])
    return true
}
