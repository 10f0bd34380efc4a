internal import CLinux
internal import CorosyncConf
internal import Glibc

/// Resets the host immediately, without stopping services. No other code in the daemon can do this.
struct EmergencyReset {
    /// The path of the kernel's SysRq trigger file. For a node started with `--root`, which shares its host with other
    /// nodes, this is a regular file, so that the host is not really reset.
    let trigger: String
    let action: LockstepSettings.PanicAction
    /// Whether to call reboot(2) if the SysRq trigger fails, since not every kernel has that trigger. It is true only
    /// if this node does not share its host with other nodes.
    var mayRebootHost = false

    /// Resets the host. Returns only on failure, with the reason.
    func perform() -> String {
        if [.syncedReboot, .syncedCrash, .syncedOff].contains(action) { sync() }
        let reason = writeSysRqTrigger()
        guard mayRebootHost else { return reason }
        _ = reboot(Int32(truncatingIfNeeded: [.off, .syncedOff].contains(action) ? RB_POWER_OFF : RB_AUTOBOOT))
        return "\(reason); reboot(2): \(String(cString: strerror(errno)))"
    }

    private func writeSysRqTrigger() -> String {
        let descriptor = open(trigger, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return "\(trigger): \(String(cString: strerror(errno)))" }
        defer { close(descriptor) }
        var order = action.order
        guard write(descriptor, &order, 1) == 1 else { return "\(trigger): \(String(cString: strerror(errno)))" }
        return "writing to \(trigger) had no effect"
    }
}

extension LockstepSettings.PanicAction {
    /// The SysRq command character for this action.
    ///
    /// - Source: the kernel's documentation, "Linux Magic System Request Key Hacks".
    fileprivate var order: UInt8 {
        switch self {
        case .reboot, .syncedReboot: UInt8(ascii: "b")
        case .crash, .syncedCrash: UInt8(ascii: "c")
        case .off, .syncedOff: UInt8(ascii: "o")
        }
    }
}
