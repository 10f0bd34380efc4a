internal import Glibc
internal import Linux
package import ToolSupport

/// Runs `systemctl` on this host.
///
/// - Throws: If it fails or does not finish. The message has the command and systemd's reason.
package func systemctl(_ words: [String]) throws(CommandFailure) {
    let result = systemCommand("systemctl", ["--quiet"] + words, limit: .seconds(45))
    guard result?.status == 0 else { throw systemctlFailure(words, result?.lines) }
}

private func systemctlFailure(_ words: [String], _ output: [String]?) -> CommandFailure {
    let command = "systemctl " + words.filter { !$0.hasPrefix("--") }.joined(separator: " ")
    guard let output else { return CommandFailure(.failure, "\(command) did not finish") }
    return CommandFailure(.failure, "\(command) failed" + (output.last.map { ": \($0)" } ?? ""))
}

/// Returns whether a unit is enabled on this host. One that does not exist is not.
///
/// - Throws: If systemd cannot tell.
package func isEnabled(unit: String) throws(CommandFailure) -> Bool {
    let output = systemCommand("systemctl", ["is-enabled", "--", unit])?.lines
    // The exit status is the same for a disabled unit and an error, but a state is a single word.
    if let state = output?.last, !state.contains(" ") { return state == "enabled" }
    guard properties("LoadState", ofUnit: unit)?["LoadState"] == "not-found" else {
        throw systemctlFailure(["is-enabled", unit], output)
    }
    return false
}

/// Keeps systemd on this host from starting a unit at boot. Returns whether the unit was enabled.
///
/// `systemctl disable` also deletes the link through which systemd knows a unit file outside its own directories, so that
/// link is put back. Its aliases, which other units may require, move to a directory where they do not count as enabling it.
@discardableResult
package func disableAtBoot(_ name: String, alsoStop: Bool) throws(CommandFailure) -> Bool {
    guard try isEnabled(unit: name) else { return false }
    guard let unit = properties("Id", ofUnit: name)?["Id"] else { throw systemctlFailure(["show", name], []) }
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
package func enableAtBoot(_ unit: String) throws(CommandFailure) {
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
