package import Agents
internal import Basics
internal import CLinux
internal import Glibc
package import Linux

/// The operations of `ocf:lockstep:VirtualIP`, for the daemon and for the agent's script. Each may block while the kernel
/// reconfigures a network device.
package struct VirtualAddress: Sendable {
    package struct Failure: Error {
        package let code: ResultCode
        package let reason: String

        init(_ code: ResultCode, _ reason: String) { (self.code, self.reason) = (code, reason) }
    }

    /// The address as the kernel's list spells it.
    package let address: String
    package let host: HostAddress
    /// How many announcements follow a start.
    package let announcements: Int
    private let link: String?
    private let prefixLength: Int?

    /// Reads the agent's parameters.
    ///
    /// - Throws: `.notConfigured` if one is invalid.
    package init(parameters: [String: String]) throws(Failure) {
        let parameters = parameters.filter { !$0.value.isEmpty }
        guard let text = parameters["ip"] else { throw Failure(.notConfigured, "the parameter ip is missing") }
        // The C library also accepts forms such as 10.1 and 010.0.0.1, which are more likely to be mistakes.
        guard let host = Self.parse(text), let address = host.text, text.contains(":") || text == address else {
            throw Failure(.notConfigured, "ip must be an address without prefix length, not '\(text)'")
        }
        (self.address, self.host) = (address, host)
        link = parameters["nic"]
        let longest = host.family == AF_INET6 ? 128 : 32
        prefixLength = parameters["cidr_netmask"].map { Int($0) ?? Self.length(ofMask: $0) ?? -1 }
        guard (0...longest).contains(prefixLength ?? 0) else {
            throw Failure(
                .notConfigured,
                "cidr_netmask must be a number from 0 to \(longest), not '\(parameters["cidr_netmask"] ?? "")'")
        }
        announcements = parameters["arp_count"].map { Int($0) ?? -1 } ?? 3
        guard (0...1000).contains(announcements) else {
            throw Failure(
                .notConfigured, "arp_count must be a number from 0 to 1000, not '\(parameters["arp_count"] ?? "")'")
        }
        if let delay = parameters["link_delay"], Duration(timeText: delay) == nil {
            throw Failure(.notConfigured, "link_delay must be a time such as 3s, not '\(delay)'")
        }
    }

    /// Returns the parameters in an OCF agent's environment.
    package static func parameters(in environment: some Sequence<(key: String, value: String)>) -> [String: String] {
        let prefix = "OCF_RESKEY_"
        return Dictionary(
            environment.filter { $0.key.hasPrefix(prefix) }.map { (String($0.key.dropFirst(prefix.count)), $0.value) }
        ) { $1 }
    }

    private static func parse(_ text: String) -> HostAddress? { try? HostAddress.all(of: text, isNumber: true).first }

    private static func length(ofMask text: String) -> Int? {
        let octets = text.split(separator: ".").compactMap { UInt8($0) }
        let mask = octets.reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return octets.count == 4 && mask.nonzeroBitCount + mask.trailingZeroBitCount == 32 ? mask.nonzeroBitCount : nil
    }

    // MARK: - Interfaces

    /// Returns the host's address whose network contains this address most closely, on the configured interface if there
    /// is one.
    package func network(among all: [InterfaceAddress]) -> InterfaceAddress? {
        var best: InterfaceAddress?
        for entry in all where isEligible(entry) && entry.address.contains(":") == (host.family == AF_INET6) {
            guard entry.prefixLength > best?.prefixLength ?? 0,
                Self.parse(entry.address)?.sharesPrefix(ofLength: entry.prefixLength, with: host) == true
            else { continue }
            best = entry
        }
        return best
    }

    /// Returns the interface that the routing table would choose for the address.
    func routedLink(among all: [InterfaceAddress]) -> String? {
        host.source?.text.flatMap { source in all.first { $0.address == source && isEligible($0) }?.link }
    }

    /// LVS keeps the address on the loopback interface of every node that does not serve it.
    private func isEligible(_ entry: InterfaceAddress) -> Bool { link.map { $0 == entry.link } ?? (entry.link != "lo") }

    package func assignments(among all: [InterfaceAddress]) -> [InterfaceAddress] {
        // An interface keeps its addresses when it is renamed.
        let isRenamed = link.map { if_nametoindex($0) == 0 } ?? false
        return all.filter { $0.address == address && (isRenamed ? $0.link != "lo" : isEligible($0)) }
    }

    private func read() throws(Failure) -> [InterfaceAddress] {
        do { return try InterfaceAddress.read() } catch { throw Failure(.genericError, error.description) }
    }

    // MARK: - Operations

    /// Returns the interface and prefix length that a start would use.
    ///
    /// - Throws: `.notInstalled` if this node has no such interface. Another node may have one.
    package func placement() throws(Failure) -> (link: String, prefixLength: Int) { try placement(among: read()) }

    private func placement(among all: [InterfaceAddress]) throws(Failure) -> (link: String, prefixLength: Int) {
        if let link, if_nametoindex(link) == 0 { throw Failure(.notInstalled, "the interface \(link) does not exist") }
        let network = network(among: all)
        guard let chosen = link ?? network?.link ?? routedLink(among: all) else {
            throw Failure(.notInstalled, "no interface has a route to \(address); set the parameter nic")
        }
        return (chosen, prefixLength ?? network?.prefixLength ?? (host.family == AF_INET6 ? 128 : 32))
    }

    /// Adds the address, unless it is there already.
    package func start() throws(Failure) {
        let all = try read()
        guard assignments(among: all).isEmpty else { return }
        let (link, length) = try placement(among: all)
        let code = lockstep_add_address(if_nametoindex(link), address, UInt8(length))
        guard code != 0 else { return }
        throw Failure(
            code == EPERM ? .insufficientPrivileges : .genericError,
            "cannot add \(address)/\(length) to \(link): \(String(cString: strerror(code)))")
    }

    /// Tells the neighbors once that the address is here, provided that it still is. Returns why that failed, if it did.
    package func announce() -> String? {
        guard let link = assignments(among: InterfaceAddress.ofLocalHost()).first?.link else { return nil }
        // Hosts stop using a router whose advertisement says that it is none.
        let isRouter =
            host.family == AF_INET6 && (try? File.readText("/proc/sys/net/ipv6/conf/\(link)/forwarding"))?.first == "1"
        let code = lockstep_announce_address(link, address, isRouter)
        guard code != 0, code != ENETDOWN else { return nil }
        return "cannot announce \(address) on \(link): \(String(cString: strerror(code)))"
    }

    package func stop() throws(Failure) {
        let all = try read()
        for entry in assignments(among: all) {
            keepSecondaries(of: entry, among: all)
            let assignment = AssignedAddress(
                interfaceIndex: if_nametoindex(entry.link), address: address,
                prefixLength: UInt8(clamping: entry.prefixLength))
            do { try KernelAddresses(namespace: nil).remove(assignment) } catch {
                throw Failure(.genericError, "cannot remove \(address) from \(entry.link): \(error)")
            }
        }
    }

    /// By default, Linux removes all IPv4 addresses of a network together with the one that was added first.
    private func keepSecondaries(of entry: InterfaceAddress, among all: [InterfaceAddress]) {
        guard host.family == AF_INET else { return }
        let network = all.lazy.filter {
            $0.link == entry.link && $0.prefixLength == entry.prefixLength
                && Self.parse($0.address)?.sharesPrefix(ofLength: entry.prefixLength, with: host) == true
        }
        guard network.first == entry, network.dropFirst().first != nil else { return }
        lockstep_promote_secondaries(if_nametoindex(entry.link))
    }

    /// Returns whether the address is assigned. A dead link is not a failure.
    package func isAssigned() throws(Failure) -> Bool { !assignments(among: try read()).isEmpty }
}
