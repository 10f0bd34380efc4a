import CorosyncConf
import Glibc
import Linux
import Testing

@testable import Daemon

@Suite struct EmergencyResetTests {
    /// The file below a node's directory stands for the kernel's.
    @Test(arguments: [(LockstepSettings.PanicAction.reboot, "b"), (.crash, "c"), (.off, "o")])
    func panicActionWritesTheMatchingLetterToSysrqTrigger(action: LockstepSettings.PanicAction, order: String) throws {
        let root = try TemporaryDirectory()
        let trigger = NodeDirectory(root: root.path).sysrqTriggerPath
        try #require(trigger.hasPrefix(root.path))
        #expect(EmergencyReset(trigger: trigger, action: action).perform() == "\(trigger): No such file or directory")
        try Directory.create(NodeDirectory(root: root.path).run, mode: 0o700)
        #expect(EmergencyReset(trigger: trigger, action: action).perform() == "writing to \(trigger) had no effect")
        #expect(try File.read(trigger, limit: 10) == Array(order.utf8))
    }
}
