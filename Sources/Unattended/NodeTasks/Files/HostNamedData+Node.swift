internal import CIBReading
internal import Linux
internal import ResourceHost
internal import XMLTree

extension HostNamedData {
    /// Looks for the names of all nodes, and for this host's own name and machine ID.
    init(_ node: NodeView, also other: String? = nil) {
        let own = ["/proc/sys/kernel/hostname", "/etc/machine-id"].compactMap { try? File.readText($0, limit: 4096) }
        self.init(names: node.reader.nodes.compactMap { $0["uname"] } + own + [other ?? ""])
    }
}
