import Linux
import Testing

@testable import Daemon

@Suite struct VirtualMachineTests {
    @Test(arguments: [
        ("flags\t\t: fpu hypervisor sse", "Dell Inc.", true), ("flags\t\t: fpu vmx", "Amazon EC2", false),
        ("Features\t: fp asimd", "QEMU", true), ("Features\t: fp asimd", "Ampere(R)", false),
    ])
    func hostIsRecognizedByItsProcessorOrElseItsFirmware(processor: String, vendor: String, isVirtual: Bool) throws {
        let root = try TemporaryDirectory()
        for (directory, name, text) in [("/proc", "cpuinfo", processor), ("/sys/class/dmi/id", "sys_vendor", vendor)] {
            try Directory.create(root.path + directory, mode: 0o755)
            try File.write(Array((text + "\n").utf8), to: "\(root.path)\(directory)/\(name)")
        }
        #expect(isVirtualMachine(root: root.path) == isVirtual)
    }
}
