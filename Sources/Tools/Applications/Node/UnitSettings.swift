internal import CommandSession
internal import ToolSupport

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
