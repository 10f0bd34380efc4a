import CLinux
import Glibc
import LocalIPC
import Testing

@testable import Daemon

@Suite struct SystemdNotifierTests {
    /// systemd listens at a path, other service managers at a name without a file.
    @Test(arguments: [true, false])
    func readinessAndKeepAliveAreSentToTheNotifySocket(hasFile: Bool) throws {
        let directory = try TemporaryDirectory()
        let place = directory.path + "/notify"
        let socket = try listen(at: hasFile ? place : "@" + place)
        defer { close(socket) }
        let manager = SystemdNotifier { $0 == "NOTIFY_SOCKET" ? (hasFile ? place : "@" + place) : nil }
        manager.reportReady("Ring 1.4")
        #expect(received(socket) == "READY=1\nSTATUS=Ring 1.4")
        manager.sendKeepAlive()
        #expect(received(socket) == "WATCHDOG=1")
    }

    @Test func systemdWatchdogIsIgnoredWhenMeantForAnotherPID() {
        func watchdogTimeout(of process: pid_t?) -> Duration? {
            var environment = ["WATCHDOG_USEC": "60000000"]
            environment["WATCHDOG_PID"] = process.map(String.init)
            return SystemdNotifier { environment[$0] }.watchdogTimeout
        }
        #expect(watchdogTimeout(of: nil) == .seconds(60))
        #expect(watchdogTimeout(of: getpid()) == .seconds(60))
        #expect(watchdogTimeout(of: getpid() + 1) == nil)
        #expect(SystemdNotifier { _ in nil }.watchdogTimeout == nil)
    }

    private func listen(at path: String) throws -> Int32 {
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
        let place: UnixSocketAddress = path.hasPrefix("@") ? .abstract(String(path.dropFirst())) : .file(path)
        var address = try #require(place.address)
        let size = socklen_t(MemoryLayout<sa_family_t>.size + path.utf8.count)
        let isBound = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, size) == 0 }
        }
        try #require(isBound)
        return descriptor
    }

    private func received(_ descriptor: Int32) -> String {
        var buffer = [UInt8](repeating: 0, count: 200)
        let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
    }
}
