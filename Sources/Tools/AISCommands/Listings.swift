internal import AISClient
internal import AISServices
internal import Basics
internal import CommandSession
internal import JSONText
internal import ToolSupport

extension Listing {
    /// `ais NAME`: prints this node's copy of the state.
    var command: Command {
        Command(rawValue, summary, usage: ["[--output-as json]"], options: [formatOption]) { session, arguments in
            try arguments.expectWords(atMost: 0)
            let (status, report) = try AISConnector(session).withClient { client in
                (try client.currentStatus(), self == .status ? nil : try client.report(service))
            }
            if report != nil, status["available"]?.bool == false {
                session.console.warning("this list may be out of date: \(status.cell("reason"))")
            }
            if arguments.wantsJSON { return session.console.print((report ?? status).text) }
            guard let report else { return session.console.write(statusText(status, width: session.console.width)) }
            let tables = tables(of: report).filter { !$0.rows.isEmpty }
            if tables.isEmpty { session.console.print("No \(rawValue)\(self == .components ? " on this node" : "").") }
            for (index, table) in tables.enumerated() {
                if index > 0 { session.console.print() }
                session.console.print(table)
            }
        }
    }

    private var summary: String {
        switch self {
        case .status: "Show whether the services are available (the default)"
        case .checkpoints: "List the checkpoints"
        case .locks: "List the locks, with their holders and waiters"
        case .queues: "List the message queues and queue groups"
        case .channels: "List the event channels"
        case .components: "List the AMF components on this node"
        case .members: "List the nodes as the membership service reports them"
        }
    }

    func tables(of report: JSON) -> [Table] {
        switch self {
        case .status: []
        case .checkpoints:
            [
                Table(
                    report.array ?? [], ["SECTIONS": "sections", "BYTES": "size", "USERS": "users"], first: "CHECKPOINT"
                )
            ]
        case .locks: (report.array ?? []).map(Self.table(ofLock:))
        case .queues:
            [
                Table(
                    heading: ["QUEUE", "MESSAGES", "PERSISTENT", "NODE", "PID"],
                    rows: report.elements("queues").map { queue in
                        let owner = queue["owner"] ?? .null
                        return [queue.title, queue.cell("messages"), queue.cell("persistent")]
                            + ["node", "pid"].map(owner.cell)
                    }),
                Table(report.elements("groups"), ["POLICY": "policy", "QUEUES": "members"], first: "GROUP"),
            ]
        case .channels:
            [
                Table(
                    report.elements("channels"),
                    ["USERS": "handles", "SUBSCRIPTIONS": "subscriptions", "RETAINED": "retained_events"],
                    first: "CHANNEL")
            ]
        case .components: report.elements("components").map(Self.table(ofComponent:))
        case .members:
            [Table(report.elements("nodes"), ["ID": "id", "MEMBER": "member", "ADDRESS": "address"], first: "NODE")]
        }
    }

    private static func table(ofLock lock: JSON) -> Table {
        let rows = lockRows(lock)
        return Table(
            title: lock.title, heading: lockHeading, rows: rows.isEmpty ? [["free", "-", "-", "-", "-", "-"]] : rows)
    }

    /// The name is the title, because distinguished names are too long for a column.
    private static func table(ofComponent component: JSON) -> Table {
        let assignments = component.elements("assignments").map { "\($0.cell("state")) for \($0.cell("csi"))" }
        let details = component["failure"]?.string.map { [$0] } ?? assignments
        let first = [component.cell("state"), component.cell("pid"), details.first ?? "-"]
        return Table(
            title: component.title, heading: ["STATE", "PID", "DETAILS"],
            rows: [first] + details.dropFirst().map { ["", "", $0] })
    }
}

func statusText(_ status: JSON, width: Int) -> String {
    func names(_ member: String) -> String { status.elements(member).compactMap(\.string).joined(separator: " ") }
    let state =
        status["available"]?.bool != true ? "unavailable" : status["grants"]?.bool == true ? "available" : "restricted"
    let fields = [
        ("Services", state), ("Reason", status["reason"]?.string ?? ""), ("Members", names("members")),
        ("Unreachable", names("unreachable")), ("Sessions", status.cell("sessions")),
    ]
    return fields.filter { !$1.isEmpty }.map { wrapped("\($0):".padded(to: 13) + $1, to: width, hanging: 13) + "\n" }
        .joined()
}

extension AISClient {
    /// Returns the status. The services start when the first client connects, so this waits for a request to be answered
    /// first; otherwise the first command after a restart would always report that they are starting.
    fileprivate func currentStatus() throws(AISClientFailure) -> JSON {
        // The outcome does not matter, because the status explains any failure.
        _ = try? call(.locks, LockOperation.query.rawValue, ByteWriter.bytes(AISName("").write), timeout: .seconds(5))
        return try report(.session)
    }
}

extension Table {
    /// Creates a table with the objects' names in the first column, followed by the given headings and members.
    fileprivate init(_ objects: [JSON], _ columns: KeyValuePairs<String, String>, first: String) {
        self.init(
            heading: [first] + columns.map(\.key),
            rows: objects.map { object in [object.title] + columns.map { object.cell($0.value) } })
    }
}

extension JSON {
    fileprivate var title: String { cell("name") + (self["unlinked"]?.bool == true ? " (unlinked)" : "") }
}
