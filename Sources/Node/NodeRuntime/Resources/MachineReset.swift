internal import CLinux
internal import ClusterConfiguration
internal import Glibc

/// Resets the machine at once, its services and disks unasked: the one place in this program that can.
struct MachineReset {
    /// Where the kernel takes orders. A node that is a directory shares its machine: it has an ordinary file there, and resets nothing.
    let trigger: String
    let action: LockstepSettings.PanicAction
    /// Whether the machine is the node's own, so that reboot(2) may do it: not every kernel has the trigger.
    var ownsMachine = false

    /// - Returns: only when the order could not be given, with the reason.
    func perform() -> String {
        if [.syncedReboot, .syncedCrash, .syncedOff].contains(action) { sync() }
        let reason = pullTrigger()
        guard ownsMachine else { return reason }
        _ = reboot(Int32(truncatingIfNeeded: [.off, .syncedOff].contains(action) ? RB_POWER_OFF : RB_AUTOBOOT))
        return "\(reason); reboot(2): \(String(cString: strerror(errno)))"
    }

    private func pullTrigger() -> String {
        let descriptor = open(trigger, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return "\(trigger): \(String(cString: strerror(errno)))" }
        defer { close(descriptor) }
        var order = action.order
        guard write(descriptor, &order, 1) == 1 else { return "\(trigger): \(String(cString: strerror(errno)))" }
        return "\(trigger) has had no effect"
    }
}

extension LockstepSettings.PanicAction {
    /// - Source: the kernel's documentation, "Linux Magic System Request Key Hacks".
    fileprivate var order: UInt8 {
        switch self {
        case .reboot, .syncedReboot: UInt8(ascii: "b")
        case .crash, .syncedCrash: UInt8(ascii: "c")
        case .off, .syncedOff: UInt8(ascii: "o")
        }
    }
}
