internal import Glibc
internal import Linux

/// Returns whether this host is a virtual machine, or a container in one. With `--root`, it reads only files below the root.
///
/// - Source: the kernel's arch/x86/include/asm/cpufeatures.h, and the strings that hypervisors write to DMI tables.
func isVirtualMachine(root: String?) -> Bool {
    func text(_ path: String) -> String {
        // The first processor is enough, and the kernel takes long to describe hundreds.
        let bytes = try? File((root ?? "") + path, flags: O_RDONLY).read(upTo: 8192)
        return String(decoding: bytes ?? [], as: UTF8.self).lowercased()
    }
    // Xen's control domain runs on the hypervisor too, but nothing can pause it.
    if text("/proc/xen/capabilities").contains("control_d") { return false }
    if let flags = text("/proc/cpuinfo").split(separator: "\n").first(where: { $0.hasPrefix("flags") }) {
        return flags.split(separator: " ").contains("hypervisor")
    }
    // Other processors than x86 have no such flag.
    let product = text("/sys/class/dmi/id/sys_vendor") + text("/sys/class/dmi/id/product_name")
    let signs = [
        "qemu", "kvm", "vmware", "virtual", "parallels", "openstack", "amazon ec2", "google compute engine",
        "alibaba cloud", "hetzner",
    ]
    return signs.contains { product.contains($0) } && !product.contains(".metal")
        || !text("/sys/hypervisor/type").isEmpty || text("/proc/device-tree/compatible").contains("dummy-virt")
}
