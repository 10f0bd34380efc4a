internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import JSONText
internal import Linux
internal import ToolSupport
internal import XMLTree

/// A node in a resumable procedure that spans the cluster. Only one command at a time can change the node.
protocol ProcedureNode {
    /// The procedure's name, for its lock file and for messages.
    static var procedure: String { get }
    /// The node ID.
    var id: String { get }
    var host: ManagedHost { get }
    /// Identifies this run of the command; see `claim`.
    var owner: String { get }

    init(id: String, host: ManagedHost, owner: String)
}

extension ProcedureNode {
    /// Throws if a later release has written the record of the procedure's progress on this node.
    func requireReadable(record text: String, at path: String) throws(CommandFailure) {
        let stated = (try? XMLElement(parsing: text))?[StoredFormat.key]
        do { try StoredFormat.procedureRecord.requireReadable(stated, of: "\(path) on \(name)") } catch {
            throw CommandFailure(error)
        }
    }

    var name: String { host.name }

    /// Returns the nodes in corosync.conf, and the one on which the command runs.
    static func all(
        in configuration: LocalCorosyncConfiguration, _ session: Session
    ) throws(CommandFailure) -> (nodes: [Self], local: Self) {
        let configured = configuration.settings.nodes
        let addresses = InterfaceAddress.ofLocalHost().map(\.address)
        let own =
            configured.first {
                [session.facilities.hostName, nodeName(Arguments(words: []), session)].contains($0.name)
            }
            ?? configured.first { node in
                let resolved = node.addresses.flatMap { (try? HostAddress.all(of: $0.address)) ?? [] }
                return resolved.compactMap(\.text).contains(where: addresses.contains)
            }
        let owner = HexText.text(randomBytes(12))
        let nodes = configured.map {
            Self(id: String($0.id.rawValue), host: ManagedHost($0, isLocal: $0 == own), owner: owner)
        }
        guard let local = nodes.first(where: { $0.host.login == nil }) else {
            throw CommandFailure(
                .configuration, "this host is not in the nodelist of corosync.conf",
                advice: "Run the command on a cluster node.")
        }
        return (nodes, local)
    }

    /// Prefers Pacemaker's own tools, which work with both stacks. `real UNIT` fails for an alias of another unit.
    /// Updating the unused SysV links would reload systemd twice per unit. A container shares the kernel's boot ID with
    /// its host, so `boot_id` includes the start time of init.
    private static var prelude: String {
        """
        PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin; unset CIB_file CIB_shadow CIB_user
        export SYSTEMCTL_SKIP_SYSV=1
        property() { systemctl show --value -p "$1" "$2"; }
        real() { [ "$(property Id $1) $(property LoadState $1)" = "$1 loaded" ]; }
        stopped() { ! real $1 || property ActiveState $1 | grep -qx 'inactive\\|failed'; }
        boot_id() { echo $(cat /proc/sys/kernel/random/boot_id)-$(cut -d' ' -f22 /proc/1/stat); }

        """
    }
    private static var ownerFile: String { "/run/lockstep-\(procedure)" }
    private static var lock: String { "(umask 077; : >>\(ownerFile)); exec 9<\(ownerFile); flock 9\n" }

    /// Runs a script that changes nothing, and returns its output.
    func query(_ script: String, to purpose: String, input: String = "") throws(CommandFailure) -> String {
        try host.run(Self.prelude + script, to: purpose, input: input)
    }

    /// Waits for any step that an interrupted command left running, and makes all further steps of that command fail.
    func claim() throws(CommandFailure) {
        try host.run(Self.lock + "echo \(owner) >\(Self.ownerFile)", to: "lock \(Self.ownerFile)")
    }

    /// Renews a claim that a reboot has erased. Another command's claim stays.
    func reclaim() throws(CommandFailure) {
        try host.run(
            Self.lock + "[ -s \(Self.ownerFile) ] || echo \(owner) >\(Self.ownerFile)", to: "lock \(Self.ownerFile)")
    }

    /// Runs a script that changes something, provided that the last `claim` was this command's.
    func change(_ script: String, to purpose: String, input: String = "", advice: String? = nil) throws(CommandFailure)
    {
        let check = """
            grep -qx \(owner) \(Self.ownerFile) ||
                { echo the node has rebooted, or another \(Self.procedure) command has taken over; exit 1; }

            """
        try host.run(Self.prelude + Self.lock + check + script, to: purpose, input: input, advice: advice)
    }
}
