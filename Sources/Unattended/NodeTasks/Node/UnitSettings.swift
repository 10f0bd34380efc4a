internal import Agents
internal import Basics
internal import Linux
internal import NodeSupport

/// The settings of units for one check. Starting `systemctl` for each unit would cost more than all monitors together.
final class UnitSettings {
    static let dependencies = ["Requires", "BindsTo", "Wants", "Upholds", "Requisite", "PartOf"]
    private static let others = [
        "Id", "LoadState", "UnitFileState", "Type", "RemainAfterExit", "PIDFile", "FragmentPath", "DropInPaths", "User",
        "DynamicUser", "StateDirectory", "ExecStart", "RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths",
        "TriggeredBy", "WantedBy", "After", "Accept", "Documentation",
    ]
    private static let names = (dependencies + others + UnitParts.properties).uniqued.joined(separator: ",")

    private static let savedPath = "/run/lockstep/unit-settings"

    private var known: [String: [String: String]] = [:]

    func read(_ units: [String]) {
        guard case let units = units.filter({ known[$0] == nil }), !units.isEmpty else { return }
        for values in properties(Self.names, ofUnits: units) ?? [] { known[values["Id"] ?? ""] = values }
    }

    /// Like `read`, but takes what an earlier check has saved, if systemd has not reloaded and the CIB has the same `version`.
    /// systemd keeps a running unit as it has loaded it. Before version 250, it does not tell when it has reloaded.
    func read(running units: [String], version: String) {
        guard units.count > 1,
            let time = systemCommand("systemctl", ["show", "--value", "--property=UnitsLoadTimestampMonotonic"])?.lines
                .first,
            UInt64(time) != nil
        else { return }
        let (key, saved) = (
            "\(time) \(version) \(Self.names)", (try? File.readText(Self.savedPath))?.split(separator: "\0") ?? []
        )
        guard saved.first != key[...] else {
            for values in saved.dropFirst().map({ unitProperties(in: $0.split(separator: "\n")) }) {
                known[values["Id"] ?? ""] = values
            }
            return
        }
        read(units)
        let blocks = units.compactMap { known[$0]?.map { "\($0)=\($1)" }.joined(separator: "\n") }
        try? File.replace(Self.savedPath, with: Array(([key] + blocks).joined(separator: "\0").utf8), isDurable: false)
    }

    /// Returns the units that some of a unit's properties name, sorted.
    func names(in properties: [String], of unit: String) -> [String] {
        let words = properties.flatMap { self[unit]?[$0]?.split(separator: " ") ?? [] }
        // systemctl puts a name with a backslash in quotes, and doubles that.
        let names = words.map {
            $0.first == "\"" ? String($0.dropFirst().dropLast()).replacing("\\\\", with: "\\") : String($0)
        }
        return Set(names).sorted()
    }

    func parts(of unit: String) -> [String] { UnitParts.direct { names(in: [$0], of: unit) } }

    /// Returns whether systemd itself gives a unit its meaning, as it does with `remote-fs.target`.
    func isSpecial(_ unit: String) -> Bool { self[unit]?["Documentation"]?.contains("systemd.special") == true }

    /// The settings that are not empty, or `nil` if systemd does not answer or rejects the name.
    subscript(unit: String) -> [String: String]? {
        if known[unit] == nil { known[unit] = properties(Self.names, ofUnit: unit) }
        return known[unit]
    }
}

/// Returns the active services, sockets, paths and timers that systemd would stop together with a unit.
func activeDependents(of unit: String) -> [String] {
    var (found, next) = ([unit], 0)
    while next < min(found.count, 100) {
        let lists = properties("RequiredBy,BoundBy,ConsistsOf", ofUnit: found[next]) ?? [:]
        found += lists.values.flatMap { $0.split(separator: " ") }.map(String.init).uniqued.filter {
            [".service", ".socket", ".path", ".timer"].contains(where: $0.hasSuffix) && !found.contains($0)
                && properties("ActiveState", ofUnit: $0)?["ActiveState"] == "active"
        }
        next += 1
    }
    return Array(found.dropFirst())
}
