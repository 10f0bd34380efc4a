internal import Basics
internal import CorosyncConf
internal import Glibc
internal import JSONText
internal import Linux
internal import Synchronization
internal import WitnessAccess
internal import WitnessProtocol

/// Checks that this node can use a witness, and installs what it needs apart from corosync.conf. Its methods block.
struct WitnessInstallation {
    private final class Answer: Sendable { let problem = Mutex<String?>("the witness did not answer within 10 s") }

    /// The protocol does not use wall clocks. A larger difference only shows that a host has not been set up properly.
    private static let clockTolerance = Duration.seconds(300)

    private let directory: NodeDirectory
    private let running: ClusterSettings

    init(_ settings: NodeSettings) { (directory, running) = (settings.directory, settings.cluster) }

    /// Runs the checks if `isDryRun`. Otherwise writes the key, and makes sure that the watchdog exists.
    ///
    /// - Parameter content: The new corosync.conf.
    func install(_ change: ClusterFileChange.Witness, in content: [UInt8], isDryRun: Bool) throws {
        let new = try ClusterSettings.parse(String(decoding: content, as: UTF8.self), file: running.file).settings
        guard let witness = new.witness, let timeouts = new.witnessTimeouts else { return }
        let watchdog = WatchdogCheck(device: witness.watchdogDevice, directory: directory)
        let keyFile = directory.witnessKey + (isDryRun ? ".rehearsal" : "")
        defer { if isDryRun { unlink(keyFile) } }
        if !change.key.isEmpty {
            try File.replace(keyFile, with: Array((HexText.text(change.key) + "\n").utf8), permissions: .exactly(0o400))
        }
        guard isDryRun else { return try watchdog.install() }
        // A file server that has stopped responding blocks only this extra thread.
        let (queue, answer) = (try WorkQueue(name: "witness check"), Answer())
        queue.submit { [isHost = directory.root == nil] in
            let problem = Self.problem(with: witness, keyFile: keyFile, checksMount: isHost)
            answer.problem.withLock { $0 = problem }
        }
        queue.drain(within: .seconds(10))
        if let problem = answer.problem.withLock({ $0 }) { throw ClusterFileFailure(problem) }
        // If the daemon already operates the device, it reports any problem itself.
        if running.witness?.watchdogDevice != witness.watchdogDevice { try watchdog.check(timeouts.watchdog) }
    }

    /// Deletes the files that `install` has written, if `step` has removed the witness.
    func cleanUp(after step: ClusterFileChange.Step) throws {
        switch step {
        case .setWitness(nil): break
        case .remove where running.witness != nil: break
        default: return
        }
        for path in [directory.witnessKey] + WatchdogCheck.bootFiles(directory).map(\.path) {
            if unlink(path) != 0, errno != ENOENT { throw SystemCallFailure.latest(path) }
        }
    }

    private static func problem(with witness: WitnessSettings, keyFile: String, checksMount: Bool) -> String? {
        if case .directory(let path) = witness.location, checksMount {
            let type = try? Subprocess("/usr/bin/stat", ["-f", "-c", "%T", path]).capture(timeout: .seconds(8)).output
            let name = String(decoding: type?.dropLast() ?? [], as: UTF8.self)
            if ["ext2/ext3", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlayfs"].contains(name) {
                return "\(path) is on a local file system (\(name)). Mount it from a third machine, with NFS or SMB"
            }
        }
        let client = WitnessClient(witness, keyFile: keyFile)
        do { _ = try (try? client.exchange(.read)) ?? client.exchange(.read) } catch {
            return "\(WitnessRefusal.unreachable) \(witness.location): \(error)"
        }
        guard let lead = client.clockDifference, max(lead, .zero - lead) > clockTolerance else { return nil }
        return
            "the clock of the witness is \(abs(lead.components.seconds) / 60) min \(lead > .zero ? "ahead of" : "behind") "
            + "this node's. On the host with the wrong clock, install chrony and run: chronyc makestep"
    }
}
