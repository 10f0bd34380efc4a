internal import Glibc
internal import Linux

/// Remembers on which interface this node has had an address of its own in the network of a service address. If that is
/// gone, even after a reboot, a start would follow the default route to an interface on which no client looks for it.
struct KnownNetworks {
    /// It has an empty file named `ADDRESS@INTERFACE` for each.
    private let directory: String
    private var links: [String: String] = [:]
    private var disk: WorkQueue?

    init(directory: String) {
        self.directory = directory
        for name in Directory.names(in: directory) {
            let parts = name.split(separator: "@", maxSplits: 1).map(String.init)
            if parts.count == 2 { links[parts[0]] = parts[1] }
        }
    }

    func link(of address: String) -> String? { links[address] }

    /// Records the interface, or with `nil`, forgets it. Without a working disk, that lasts until the daemon exits.
    mutating func record(_ link: String?, for address: String) {
        let old = links[address]
        guard link != old else { return }
        links[address] = link
        disk = disk ?? (try? WorkQueue(name: "networks"))
        disk?.submit { [directory] in
            try? Directory.create(directory, mode: 0o700)
            if let old { unlink("\(directory)/\(address)@\(old)") }
            if let link { _ = try? File.create("\(directory)/\(address)@\(link)", mode: 0o600) }
        }
    }
}
