internal import Glibc
internal import Linux

/// Runs `systemctl` on this host.
///
/// - Throws: If it fails or does not finish. The message has the command and systemd's reason.
package func systemctl(_ words: [String], limit: Duration = .seconds(45)) throws(CommandFailure) {
    let result = systemCommand("systemctl", ["--quiet"] + words, limit: limit)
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
/// link is put back.
@discardableResult
package func disableAtBoot(_ name: String, alsoStop: Bool) throws(CommandFailure) -> Bool {
    guard try isEnabled(unit: name) else { return false }
    guard let unit = properties("Id", ofUnit: name)?["Id"] else { throw systemctlFailure(["show", name], []) }
    let template = unit.firstIndex(of: "@").map { unit[...$0] + unit[(unit.lastIndex(of: ".") ?? unit.endIndex)...] }
    let links = [unit, template.map(String.init)].compactMap { $0.map { "/etc/systemd/system/" + $0 } }
        .compactMap { path in linkTarget(path).map { (path: path, target: $0) } }
    defer {
        for link in links { symlink(link.target, link.path) }
        try? systemctl(["daemon-reload"])
    }
    try systemctl(["disable", "--no-reload"] + (alsoStop ? ["--now"] : []) + ["--", unit])
    return true
}

/// Keeps the boot from asking for units that have a gate. A refused start would still start what they require. Unlike
/// `disableAtBoot`, this leaves their aliases and their `Also=` units alone.
///
/// - Parameter isOwner: Selects the units whose links to them are removed.
package func removeBootLinks(of units: [String], from isOwner: (String) -> Bool = { _ in true }) throws(CommandFailure)
{
    guard !units.isEmpty else { return }
    let directory = "/etc/systemd/system"
    let links = Directory.names(in: directory).filter { name in
        [".wants", ".requires", ".upholds"].contains { name.hasSuffix($0) && isOwner(String(name.dropLast($0.count))) }
    }
    .flatMap { name in units.map { "\(directory)/\(name)/\($0)" } }.filter { linkTarget($0) != nil }
    for link in links where unlink(link) != 0 {
        throw CommandFailure(.failure, SystemCallFailure.latest("cannot delete \(link)").description)
    }
    // Packages also look at the links of an init script.
    let helper = "/lib/systemd/systemd-sysv-install"
    let scripts = units.map { $0.replacing(".service", with: "") }.filter {
        File.isRegular("/etc/init.d/\($0)") && systemCommand(helper, ["is-enabled", $0])?.status == 0
    }
    for script in scripts { _ = systemCommand(helper, ["disable", script]) }
    if !(links + scripts).isEmpty { try systemctl(["daemon-reload"]) }
}

/// Reverts `disableAtBoot` and `removeBootLinks`.
package func enableAtBoot(_ unit: String) throws(CommandFailure) { try systemctl(["enable", "--", unit]) }
