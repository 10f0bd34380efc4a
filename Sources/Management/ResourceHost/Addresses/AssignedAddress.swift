internal import Basics
internal import CLinux
internal import Glibc
internal import Linux

/// One assignment of an IP address to an interface. A host can have the same address several times.
struct AssignedAddress: Sendable, Hashable {
    /// The interface's index, which survives renaming, and changes if the interface is created again.
    var interfaceIndex: UInt32
    var address: String
    var prefixLength: UInt8
}

/// An assignment that the kernel has now.
struct PresentAddress: Sendable, CustomStringConvertible {
    var assignment: AssignedAddress
    /// The interface's name.
    var link: String
    /// Whether the interface has no older address of this family, which suggests that this is the host's own.
    var isFirst: Bool

    var description: String { "\(assignment.address)/\(assignment.prefixLength) on \(link)" }
}

/// The kernel's addresses in one network namespace. Every call may block while the kernel reconfigures a network device.
struct KernelAddresses {
    struct Failure: Error, CustomStringConvertible { let description: String }

    /// The name that ip-netns(8) uses, or `nil` for the daemon's own namespace.
    let namespace: String?

    func assignments(of address: String) throws(Failure) -> [PresentAddress] {
        try inNamespace { () throws(Failure) in
            let all: [InterfaceAddress]
            do throws(AddressFailure) { all = try InterfaceAddress.read() } catch {
                throw Failure(description: error.description)
            }
            let isIPv6 = address.contains(":")
            return all.filter { $0.address == address }.map { entry in
                let siblings = all.lazy.filter {
                    $0.link == entry.link && $0.address.contains(":") == isIPv6 && !$0.address.hasPrefix("fe80:")
                }
                // The kernel appends a new IPv4 address to the list, and prepends a new IPv6 address.
                let oldest = isIPv6 ? siblings.last : siblings.first
                return PresentAddress(
                    assignment: AssignedAddress(
                        interfaceIndex: if_nametoindex(entry.link), address: address,
                        prefixLength: UInt8(clamping: entry.prefixLength)),
                    link: entry.link, isFirst: oldest ?? entry == entry)
            }
        } ?? []
    }

    /// Removes an assignment. It is not an error if it is already gone.
    func remove(_ assignment: AssignedAddress) throws(Failure) {
        let code = try inNamespace {
            lockstep_remove_address(assignment.interfaceIndex, assignment.address, assignment.prefixLength)
        }
        if let code, ![0, EADDRNOTAVAIL, ENODEV].contains(code) {
            throw Failure(description: String(cString: strerror(code)))
        }
    }

    /// Calls `body` with this thread in the namespace. Returns `nil` if the namespace does not exist.
    private func inNamespace<Value>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value? {
        guard let namespace else { return try body() }
        let own = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)
        guard own >= 0 else {
            throw Failure(description: SystemCallFailure.latest("/proc/thread-self/ns/net").description)
        }
        defer { close(own) }
        let other = open("/run/netns/\(namespace)", O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        if other < 0, errno == ENOENT { return nil }
        defer { if other >= 0 { close(other) } }
        guard other >= 0, lockstep_enter_network_namespace(other) == 0 else {
            throw Failure(description: SystemCallFailure.latest("network namespace \(namespace)").description)
        }
        defer {
            let hasReturned = lockstep_enter_network_namespace(own) == 0
            invariant(hasReturned, "a thread cannot leave the network namespace \(namespace)")
        }
        return try body()
    }
}
