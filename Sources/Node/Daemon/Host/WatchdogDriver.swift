internal import CLinux
internal import Linux

/// The differences between the kernel's watchdog drivers that matter for fencing.
///
/// - Source: the kernel's drivers/char/ipmi/ipmi_watchdog.c and drivers/watchdog/hpwdt.c.
struct WatchdogDriver {
    private let descriptor: Int32
    let name: String

    /// Returns `nil` if the open file is not a kernel watchdog.
    init?(_ descriptor: Int32) {
        var identity = [CChar](repeating: 0, count: Int(LOCKSTEP_WATCHDOG_NAME_SIZE))
        guard lockstep_watchdog_identify(descriptor, &identity) == 0 else { return nil }
        self.descriptor = descriptor
        name = String(decoding: identity.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Returns a parameter of the module `ipmi_watchdog`, which has no entry in /sys/class/watchdog.
    static func ipmiParameter(_ name: String, root: String? = nil) -> String? {
        let text = try? File.readText((root ?? "") + "/sys/module/ipmi_watchdog/parameters/" + name, limit: 4096)
        return text?.split(separator: "\n").first.map(String.init)
    }

    /// Why the watchdog would not reset the host after a crash of the daemon, as words that can follow its path.
    var defect: String? {
        // It keeps running after a close, although it does not announce that.
        if name == "IPMI" {
            return Self.ipmiParameter("action") == "none" ? "resets nothing (ipmi_watchdog has action=none)" : nil
        }
        return lockstep_watchdog_survives_close(descriptor) == 0
            ? "would stop if lockstepd crashed (no magic close)" : nil
    }

    /// Turns off the pretimeout, at which some drivers panic the kernel: `hpwdt` does so 9 s before the timeout.
    ///
    /// - Returns: The seconds of a pretimeout that remains, or `nil` if there is none.
    func clearPretimeout() -> Int32? {
        guard lockstep_watchdog_pretimeout(descriptor) > 0 else { return nil }
        _ = lockstep_watchdog_clear_pretimeout(descriptor)
        let remaining = lockstep_watchdog_pretimeout(descriptor)
        return remaining > 0 ? remaining : nil
    }
}
