internal import Basics
internal import Glibc
internal import Linux

/// The labels by which a node recognizes the processes of its resources, in the name of a control group or in the
/// environment. They stay the same when the daemon restarts, and differ between nodes that share a kernel.
package struct ProcessLabels: Sendable {
    /// The variable that holds the label in the environment of an agent that may start processes.
    static let variable = "LOCKSTEP_RESOURCE"
    private static let prefix = "lockstep-"
    /// Leaves room for the rest of a unit name, which has at most 255 bytes.
    private static let nameLimit = 200

    private let suffix: String
    private let node: String
    /// The node's root directory if it is not `/`.
    let root: String?
    private let namespace = linkTarget("/proc/self/ns/pid")
    private let daemonStart = ProcessStatus(getpid())?.startTime ?? 0

    /// Creates the labels of a node.
    ///
    /// - Parameters:
    ///   - node: The node's name in the CIB.
    ///   - root: The node's root directory if it is not `/`.
    package init(node: String, root: String?) {
        self.node = node
        self.root = root
        suffix = "-" + Self.digest([root ?? "", linkTarget("/proc/self/ns/pid") ?? ""].joined(separator: "\n"))
    }

    /// Returns a resource's label, such as `lockstep-web-5e1f09a7`, which is valid as part of a unit name.
    func label(of resource: String) -> String {
        var name = ""
        for byte in resource.utf8 {
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || ":_-".contains(character))
            name += isPlain ? String(character) : "\\x" + String(byte, radix: 16)
        }
        if name.count > Self.nameLimit { name = name.prefix(Self.nameLimit) + Self.digest(resource) }
        return Self.prefix + name + suffix
    }

    /// Returns a new name for a resource's scope. systemd may not have removed the previous one yet.
    func newScopeName(for resource: String) -> String {
        "\(label(of: resource))-\(String(UInt16.random(in: 0x1000...0xFFFF), radix: 16)).scope"
    }

    /// Returns the label in the name of a control group, or `nil` if it is not the group of one of this node's resources.
    func label(ofGroup name: Substring) -> String? {
        let label = name.hasSuffix(".scope") ? name.dropLast("-0000.scope".count) : name
        return label.hasPrefix(Self.prefix) && label.hasSuffix(suffix) ? String(label) : nil
    }

    /// Returns whether a name has the form of a label, whichever node has made it.
    func isGroupOfAnyNode(_ name: String) -> Bool {
        let ending = name.suffix(suffix.count)
        return name.hasPrefix(Self.prefix) && ending.first == "-" && ending.dropFirst().allSatisfy(\.isHexDigit)
    }

    /// Returns the label of the resource whose agent has passed on its environment to a process, if that is certain.
    func label(of process: ProcessStatus, environment: ProcessEnvironment) -> String? {
        if let label = environment[Self.variable] { return label.hasSuffix(suffix) ? label : nil }
        // Pacemaker and Lockstep 1.0.0 set no label. Neither do monitors and stops, whose processes are not the service.
        guard process.startTime < daemonStart, let resource = environment["OCF_RESOURCE_INSTANCE"],
            environment["OCF_RESKEY_CRM_meta_on_node"] == node, environment["LOCKSTEP_ROOT"] == root,
            !["monitor", "stop", "notify"].contains(environment["OCF_RESKEY_CRM_meta_name"]),
            linkTarget("/proc/\(process.id)/ns/pid") == namespace
        else { return nil }
        return label(of: resource)
    }

    private static func digest(_ text: String) -> String {
        String(UInt32(truncatingIfNeeded: FNV1a(text.utf8).value >> 16) | 0x1000_0000, radix: 16)
    }
}
