internal import Agents
internal import Linux

/// Returns the path of a program in the directories that agents search, or `nil` if it is not there.
package func findProgram(_ name: String) -> String? {
    let paths = name.contains("/") ? [name] : AgentInvocation.standardPath.split(separator: ":").map { "\($0)/\(name)" }
    return paths.first(where: File.isRegular)
}

/// Runs a system program, and returns its exit status with its output and errors. Returns `nil` if it is not installed
/// or does not finish.
package func systemCommand(
    _ name: String, _ arguments: [String], variables: [String] = [], limit: Duration = .seconds(20),
    keepsEmptyLines: Bool = false
) -> (
    status: Int32, lines: [String]
)? {
    let environment = ["PATH=" + AgentInvocation.standardPath, "LC_ALL=C.UTF-8"] + variables
    guard let path = findProgram(name),
        let result = runProgram(path, arguments, environment: environment, limit: limit, includesStandardError: true)
    else { return nil }
    let lines = String(decoding: result.text, as: UTF8.self).split(
        omittingEmptySubsequences: !keepsEmptyLines, whereSeparator: \.isNewline)
    return (result.status, lines.map(String.init))
}

/// Returns the properties of a unit that are not empty, or `nil` if systemd does not answer or rejects the name.
/// The values of a property that has several are separated by spaces.
package func properties(_ names: String, ofUnit unit: String) -> [String: String]? {
    properties(names, ofUnits: [unit]).map { $0.first ?? [:] }
}

package func properties(_ names: String, ofUnits units: [String]) -> [[String: String]]? {
    guard let shown = systemCommand("systemctl", ["show", "--property=" + names, "--"] + units, keepsEmptyLines: true),
        shown.status == 0
    else { return nil }
    return shown.lines.split(separator: "").map { unitProperties(in: $0.map { $0[...] }) }
}

/// Parses the lines that `systemctl show` prints about one unit.
package func unitProperties(in lines: [Substring]) -> [String: String] {
    let pairs = lines.map { $0.split(separator: "=", maxSplits: 1) }.filter { $0.count == 2 }
    return Dictionary(pairs.map { (String($0[0]), String($0[1])) }) { $0 + " " + $1 }
}
