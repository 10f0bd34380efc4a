package import Agents
internal import Basics
internal import Glibc
package import Linux

/// Passes resource events on, and marks the orderly stop of a service as part of an upgrade if the package manager is
/// running. A package's scripts stop its service before unpacking, and it cannot start until they have configured it.
package final class PackageUpgradeWatcher {
    /// The files that dpkg, its frontends and rpm lock with fcntl(2) while they change packages.
    package static let systemLockFiles = [
        "/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock",
        "/usr/lib/sysimage/rpm/.rpm.lock",
    ]
    private static let pollInterval: Duration = .milliseconds(200)

    private let lockFiles: [String]
    private let loop: EventLoop
    private let trigger: (ResourceEvent) -> Void
    /// The resources that get another event when the package manager has finished.
    private var stopped: Set<String> = []

    package init(lockFiles: [String] = systemLockFiles, loop: EventLoop, trigger: @escaping (ResourceEvent) -> Void) {
        self.lockFiles = lockFiles
        self.loop = loop
        self.trigger = trigger
    }

    package func pass(_ event: ResourceEvent) {
        var event = event
        if event.activity == .orderlyStop, isPackageManagerRunning {
            event.activity = .packageUpgrade
            if stopped.isEmpty { awaitEnd() }
            stopped.insert(event.resource)
        }
        trigger(event)
    }

    private func awaitEnd() {
        _ = loop.schedule(after: Self.pollInterval) { [weak self] in
            guard let self else { return }
            if isPackageManagerRunning { return awaitEnd() }
            for resource in stopped.sorted() {
                trigger(ResourceEvent(resource, reason: "the package manager has finished"))
            }
            stopped = []
        }
    }

    private var isPackageManagerRunning: Bool {
        lockFiles.contains { path in
            guard let file = try? File(path, flags: O_RDONLY | O_NONBLOCK) else { return false }
            var lock = flock()
            lock.l_type = Int16(F_RDLCK)
            return fcntl(file.descriptor, F_GETLK, &lock) == 0 && lock.l_type != Int16(F_UNLCK)
        }
    }
}
