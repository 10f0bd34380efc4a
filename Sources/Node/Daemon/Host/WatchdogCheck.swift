internal import Basics
internal import CLinux
internal import CorosyncConf
internal import Glibc
internal import Linux

/// Finds out whether a watchdog is suitable for a witness, and provides `softdog` if the host has no other.
///
/// With `--root`, it uses only files below the root, and loads no module.
///
/// - Source: the kernel's Documentation/ABI/testing/sysfs-class-watchdog.
struct WatchdogCheck {
    /// Some kernels default to `nowayout=1`, with which even a clean stop of the daemon would reset the node.
    private static let softdogOptions = ["nowayout=0", "soft_noboot=0"]

    let device: String
    let directory: NodeDirectory

    private var path: String { directory.witnessWatchdog(device) }

    /// The files that load `softdog` at boot. Some distributions blacklist it, which systemd-modules-load obeys and an
    /// explicit `modprobe` does not.
    static func bootFiles(_ directory: NodeDirectory) -> [(path: String, text: String)] {
        let etc = (directory.root ?? "") + "/etc"
        return [
            (etc + "/modules-load.d/lockstep-softdog.conf", "softdog\n"),
            (etc + "/modprobe.d/lockstep-softdog.conf", "options softdog \(softdogOptions.joined(separator: " "))\n"),
            (
                etc + "/systemd/system/lockstepd.service.d/softdog.conf",
                "[Service]\nExecStartPre=-/sbin/modprobe softdog\n"
            ),
        ]
    }

    /// Throws unless the device can be armed with this timeout, and disarmed again. It leaves nothing behind.
    func check(_ timeout: Duration) throws {
        let wasLoaded = isSoftdog
        // The options of a loaded module can be neither read nor changed. Unloading fails if it is in use.
        if wasLoaded, mayLoadSoftdog, attribute("nowayout") != "0" { unloadSoftdog() }
        let hasLoaded = try loadIfMissing()
        defer { if hasLoaded, !wasLoaded { unloadSoftdog() } }
        if !hasLoaded { try requireStoppable() }
        let descriptor = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else {
            guard errno == EBUSY else { throw unusable("cannot be opened (\(SystemCallFailure.latest(path).reason))") }
            throw unusable(
                "is in use. Stop sbd or the watchdog daemon, or unset RuntimeWatchdogSec in /etc/systemd/system.conf")
        }
        let wanted = Int32(clamping: timeout.milliseconds / 1000)
        let driver = WatchdogDriver(descriptor)
        let pretimeout = driver?.clearPretimeout()
        let supported = shortestTimeout(from: wanted, descriptor)
        let defect = driver?.defect ?? pretimeout.map { "has a pretimeout of \($0) s that cannot be turned off" }
        let hasDisarmed = writeAll(descriptor, [UInt8(ascii: "V")])
        close(descriptor)
        guard hasDisarmed else { throw unusable("could not be disarmed, and may reset this node") }
        if let defect { throw unusable("\(defect). Choose another with --watchdog") }
        guard let supported else { throw unusable("accepts no timeout from \(wanted) s to 10 min") }
        guard supported == wanted else {
            throw unusable(
                "does not accept \(wanted) s: \(WitnessRefusal.needsWatchdogTimeout(seconds: Int(supported)))")
        }
    }

    /// Loads `softdog` if the device is missing. If the device is `softdog`, makes sure that it is loaded at boot.
    func install() throws {
        _ = try loadIfMissing()
        guard isSoftdog else { return }
        for file in Self.bootFiles(directory) {
            try Directory.create(
                String(file.path[..<(file.path.lastIndex(of: "/") ?? file.path.endIndex)]), mode: 0o755)
            try File.replace(file.path, with: Array(file.text.utf8), permissions: .exactly(0o644))
        }
        // This only avoids a notice from systemctl. The file matters at the next boot.
        if directory.root == nil {
            _ = try? Subprocess("/bin/systemctl", ["daemon-reload"]).capture(timeout: .seconds(10))
        }
    }

    private var mayLoadSoftdog: Bool { directory.root == nil && device == WitnessSettings.defaultWatchdogDevice }

    private var isSoftdog: Bool {
        if let identity = attribute("identity") { return identity == WitnessSettings.softdogIdentity }
        // A kernel without CONFIG_WATCHDOG_SYSFS lists its watchdogs, but not their attributes.
        return directory.root == nil && Directory.exists("/sys/module/softdog")
            && Directory.names(in: "/sys/class/watchdog") == ["watchdog0"]
    }

    private func unloadSoftdog() {
        _ = try? Subprocess("/sbin/modprobe", ["-r", "softdog"]).capture(timeout: .seconds(10))
    }

    /// Returns whether it had to load `softdog`.
    private func loadIfMissing() throws -> Bool {
        if access(path, F_OK) == 0 { return false }
        guard mayLoadSoftdog else { throw unusable("does not exist") }
        let result = try? Subprocess("/sbin/modprobe", ["softdog"] + Self.softdogOptions).capture(
            includingErrors: true, timeout: .seconds(10))
        if access(path, F_OK) == 0 { return true }
        let reason = String(decoding: result?.output ?? [], as: UTF8.self).split(separator: "\n").last
        throw unusable(
            "does not exist, and loading softdog failed (\(reason ?? "no device appeared")). Check: modprobe softdog")
    }

    /// Opening a device that has `nowayout` would reset the host, so it is opened only if it is known not to.
    private func requireStoppable() throws {
        var status = stat()
        let isDevice = stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFCHR
        guard isDevice == (directory.root == nil) else {
            throw unusable(isDevice ? "is a real device, which is not allowed with --root" : "is not a device")
        }
        switch attribute("nowayout") ?? ipmiNowayout {
        case "0", "N": return
        case nil where !isDevice: return
        case nil:
            throw unusable(
                "may be impossible to disarm: the kernel does not report nowayout. Choose another with --watchdog")
        default:
            throw unusable(
                "cannot be disarmed (nowayout). Load its driver with nowayout=0, or choose another with --watchdog")
        }
    }

    /// `ipmi_watchdog` provides only /dev/watchdog, and only if no other driver does.
    private var ipmiNowayout: String? {
        guard device == WitnessSettings.defaultWatchdogDevice, !Directory.exists(directory.watchdogAttributes(device))
        else { return nil }
        return WatchdogDriver.ipmiParameter("nowayout", root: directory.root)
    }

    /// Returns the shortest timeout of at least `wanted` seconds that the device reads back unchanged.
    private func shortestTimeout(from wanted: Int32, _ descriptor: Int32) -> Int32? {
        let first = max(wanted, attribute("min_timeout").flatMap { Int32($0) } ?? 0)
        return stride(from: first, through: Int32(WitnessSettings.watchdogTimeouts.upperBound), by: 1).first {
            directory.root != nil
                || lockstep_watchdog_set_timeout(descriptor, $0) == 0 && lockstep_watchdog_timeout(descriptor) == $0
        }
    }

    private func attribute(_ name: String) -> String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        let text = try? File.readText(directory.watchdogAttributes(String(cString: resolved)) + "/" + name, limit: 4096)
        return text?.split(separator: "\n").first.map(String.init)
    }

    private func unusable(_ reason: String) -> ClusterFileFailure {
        ClusterFileFailure("the watchdog \(device) \(reason)")
    }
}
