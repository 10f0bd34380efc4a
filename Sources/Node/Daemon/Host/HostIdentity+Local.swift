internal import Basics
internal import CLinux
internal import Fencing
internal import Glibc
internal import Linux

extension HostIdentity {
    /// Identifies this host. A copy of a virtual machine has the same disk, and so the same machine ID. Its hypervisor
    /// gives it another UUID and other MAC addresses, though.
    ///
    /// - Parameter linkAddress: This node's address on the first cluster link.
    static func local(linkAddress: String?) -> HostIdentity {
        func text(_ path: String) -> String { (try? File.readText(path, limit: 256)) ?? "" }
        let interface = InterfaceAddress.ofLocalHost().first { $0.address == linkAddress }?.interface
        let hardware = text("/sys/class/dmi/id/product_uuid") + (interface.flatMap(lastingHardwareAddress) ?? "")
        // A container shares the boot ID of its host, but has its own init.
        let boot = text("/proc/sys/kernel/random/boot_id") + "\(ProcessStatus(1)?.startTime ?? 0)"
        return HostIdentity(machine: FNV1a(hardware.utf8).value, boot: FNV1a(boot.utf8).value)
    }

    /// Returns an interface's MAC address, unless the kernel has made it up or taken it from another interface, so that
    /// it may differ at the next boot.
    ///
    /// - Source: `addr_assign_type` in the kernel's Documentation/ABI/testing/sysfs-class-net.
    private static func lastingHardwareAddress(of label: String) -> String? {
        let interface = String(label.prefix { $0 != ":" })
        guard let address = InterfaceAddress.hardwareAddress(of: interface) else { return nil }
        func origin(in sysfs: String) -> Character? {
            let directory = "\(sysfs)/class/net/\(interface)"
            guard (try? File.readText(directory + "/address", limit: 256)) == address + "\n" else { return nil }
            return (try? File.readText(directory + "/addr_assign_type", limit: 16))?.first
        }
        var found = origin(in: "/sys")
        // /sys shows the interfaces of the network namespace in which it was mounted.
        if found == nil, case let descriptor = lockstep_open_sysfs(), descriptor >= 0 {
            found = origin(in: "/proc/self/fd/\(descriptor)")
            close(descriptor)
        }
        return found == "0" || found == "3" ? address : nil
    }
}
