internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport

/// The timeouts that a `fence_sbd` device needs.
///
/// After writing its message to the disk, sbd waits for the disk's `msgwait` timeout. Fencing always fails if the agent
/// or the cluster gives up earlier.
struct SBDTimeouts: Equatable {
    /// The longest `msgwait` timeout of the disks, in seconds.
    let messageWait: Int

    /// Reads the output of `sbd dump` for one or more disks. Returns `nil` if it has no `Timeout (msgwait) : N` line.
    init?(dump: String) {
        let waits = dump.split(whereSeparator: \.isNewline).filter { $0.hasPrefix("Timeout (msgwait)") }
            .compactMap { $0.split(separator: " ").last.flatMap { Int32($0) } }
        guard let longest = waits.max() else { return nil }
        messageWait = Int(longest)
    }

    /// Returns the timeout parameters that a device with the parameters `given` still needs.
    ///
    /// - Throws: if a given timeout would expire before `msgwait`.
    func parameters(missingFrom given: [NameValue]) throws(CommandFailure) -> [NameValue] {
        // Allow for slow disks, and never go below the agent's default of 30 s.
        let agent = max(30, messageWait + max(10, messageWait / 5))
        let needed = [("power_timeout", agent), ("pcmk_reboot_timeout", agent + 30), ("pcmk_off_timeout", agent + 30)]
        var missing: [NameValue] = []
        for (name, seconds) in needed {
            guard let value = given.first(where: { $0.name == name })?.value else {
                missing.append(NameValue(name: name, value: String(seconds)))
                continue
            }
            // A power_timeout of 0 means no limit.
            guard let limit = Duration(timeText: value), limit <= .seconds(messageWait),
                limit > .zero || name != "power_timeout"
            else { continue }
            throw CommandFailure(
                .configuration,
                "\(name)=\(value) is too short: sbd takes \(messageWait) s (the disk's msgwait) to fence a node",
                advice: "Nothing was changed. Omit \(name), or use \(name)=\(seconds).")
        }
        return missing
    }
}

extension SBDTimeouts {
    /// Returns the device with the timeouts that its disks require if it uses `fence_sbd`, and unchanged otherwise.
    static func added(to device: PlannedDevice, _ session: Session) throws(CommandFailure) -> PlannedDevice {
        func value(_ name: String) -> String? { device.parameters.first { $0.name == name }?.value }
        guard device.agent == "fence_sbd", let disks = value("devices") else { return device }
        let program = value("sbd_path") ?? "/usr/sbin/sbd"
        let words = disks.split(separator: ",").flatMap { ["-d", trimmed(String($0))] } + ["dump"]
        let dump = runProgram(program, words, environment: ["LC_ALL=C"], limit: .seconds(30))
        guard let dump, dump.status == 0, let timeouts = SBDTimeouts(dump: String(decoding: dump.text, as: UTF8.self))
        else {
            throw CommandFailure(
                .failure, "could not read the SBD timeouts from \(disks)",
                advice: "Nothing was changed. For details, run: " + ([program] + words).joined(separator: " "))
        }
        var device = device
        let added = try timeouts.parameters(missingFrom: device.parameters)
        device.parameters += added
        if !added.isEmpty {
            let settings = added.map { "\($0.name)=\($0.value)" }.joined(separator: " ")
            session.console.noteOnce(
                "sbd takes \(timeouts.messageWait) s (msgwait) to fence a node; using \(settings)")
        }
        return device
    }
}
