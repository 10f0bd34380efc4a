internal import ClusterTypes
internal import Glibc
internal import SystemAccess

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

/// The environment with which a process started, unless it has overwritten it since.
struct ProcessEnvironment {
    private let entries: [ArraySlice<UInt8>]

    /// Reads the environment, which blocks while the process waits for a page from an unresponsive file system.
    init(of process: Int32) { entries = procStrings("/proc/\(process)/environ", limit: 1 << 20) }

    subscript(name: String) -> String? {
        let prefix = Array("\(name)=".utf8)
        return entries.first { $0.starts(with: prefix) }.map {
            String(decoding: $0.dropFirst(prefix.count), as: UTF8.self)
        }
    }
}

/// Returns the first null-terminated strings in a file of /proc.
package func procStrings(_ path: String, limit: Int = 64 << 10) -> [ArraySlice<UInt8>] {
    ((try? File(path, flags: O_RDONLY).read(upTo: limit)) ?? []).split(separator: 0)
}

/// Returns the target of a symbolic link, or `nil` if it cannot be read.
package func linkTarget(_ path: String) -> String? {
    var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let length = readlink(path, &buffer, buffer.count)
    return length > 0 ? String(decoding: buffer[..<length], as: UTF8.self) : nil
}
