internal import Agents
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import JSONText
internal import ToolReports

/// The form for `crm protect` and `crm script run postgresql`. Each field is the option or parameter of the same name, and
/// the command itself checks the nodes.
struct ProtectForm {
    private static let titles = [
        "unit": "a systemd unit", "command": "a command", "container": "a container", "image": "a container image",
        "postgresql": "a PostgreSQL database",
    ]
    /// The fields that take several values, separated by spaces.
    private static let lists: Set = ["address", "file"]

    private let kind: String
    private let cluster: UserCluster

    /// Selects the form for the request's `application`, which is a kind such as `unit`.
    init(_ request: JSON, _ cluster: UserCluster) throws(CommandFailure) {
        guard !cluster.isRestricted else {
            throw CommandFailure(
                .insufficientPrivileges, "a user who is restricted by ACLs may not examine and prepare the nodes")
        }
        guard let kind = request["application"]?.string, Self.titles[kind] != nil else {
            throw .usage("the request does not name a kind of application")
        }
        (self.kind, self.cluster) = (kind, cluster)
    }

    var json: JSON {
        var sections = sections
        if kind == "unit" {
            sections[0].fields[0].suggestions = cluster.dryRun().session.agents.catalog.agents
                .filter { $0.standard == .systemd }.map(\.unitName)
        }
        return .object([
            "title": .string("Protect " + (Self.titles[kind] ?? "")), "sections": .array(sections.map(\.json)),
        ])
    }

    /// Checks all nodes, and returns the plan in the format of `WebChange.preview`.
    func preview(_ request: JSON) throws -> JSON {
        let output = UserCluster.Output()
        try run(request, isDryRun: true, output)
        // The differences of the files come first, then a heading, the steps and the statements.
        let lines = output.output.split(separator: "\n")
        let heading = lines.lastIndex { !$0.hasPrefix(" ") } ?? 0
        let plan = lines.dropFirst(heading + 1)
        let steps = plan.filter { $0.hasPrefix("  - ") && !$0.hasSuffix(":") }.map { String($0.dropFirst(4)) }
        let statements = plan.filter { !$0.hasPrefix("  - ") }.map { trimmed(String($0)) }
        return .object([
            "does": .strings(steps), "remarks": .strings(output.remarks),
            "files": heading > 0 ? .string(lines[..<heading].joined(separator: "\n")) : nil,
            "difference": .object(["removed": .array([]), "added": .strings(statements)]),
        ])
    }

    /// Protects the application, and returns the sentence that says where it runs.
    func apply(_ request: JSON, _ output: UserCluster.Output) throws -> String? {
        try run(request, isDryRun: false, output)
        return output.output.split(separator: "\n").last { $0.contains(" is protected. ") }.map {
            String($0.dropLast())
        }
    }

    private func run(_ request: JSON, isDryRun: Bool, _ output: UserCluster.Output) throws {
        // The preview has announced any restart of the database, and the overview shows the progress of its copies.
        let command =
            kind == "postgresql"
            ? ["script", isDryRun ? "verify" : "run", "--force", "postgresql", "wait=false"]
            : ["protect"] + (isDryRun ? ["--dry-run"] : [])
        let words = try words(request)
        do { try cluster.liveSession(output).run(command + words) } catch var failure as CommandFailure {
            failure.message = inWordsOfForm(failure.message)
            failure.advice = failure.advice.map(inWordsOfForm)
            throw failure
        }
    }

    /// Returns the command's arguments for the `values` of a request.
    func words(_ request: JSON) throws -> [String] {
        let values = try sections.checkedValues(of: request, isNew: true)
        let options = sections.flatMap(\.fields).filter { $0.name != "unit" }.flatMap { field -> [String] in
            guard let value = values[field.name], !value.isEmpty else { return [] }
            if kind == "postgresql" { return ["\(field.name)=\(value)"] }
            if field.isCheckbox { return value == "true" ? ["--" + field.name] : [] }
            let parts = Self.lists.contains(field.name) ? value.split(separator: " ").map(String.init) : [value]
            return parts.map { "--\(field.name)=\($0)" }
        }
        return options + (values["unit"].map { ["--", $0] } ?? [])
    }

    /// Replaces the names of options in a message with the labels of their fields.
    private func inWordsOfForm(_ message: String) -> String {
        let plain = message.replacing("protect: ", with: "").replacing("with --image", with: "from an image")
        return sections.flatMap(\.fields).reduce(plain) { text, field in
            let label = "“\(field.label)”"
            return text.replacing("add --\(field.name)", with: "select " + label)
                .replacing("run this command with --\(field.name)", with: "select " + label)
                .replacing(" --\(field.name)", with: " " + label)
        }
    }

    // MARK: Fields

    private var databaseSections: [FormSection] {
        var name = FormField(name: "id", label: "Name", isRequired: true, help: "The name of the resource, such as db")
        name.format = .identifier
        var mode = FormField(
            name: "mode", label: "Mode", defaultValue: "synchronous",
            help: "strict never commits without a standby. asynchronous can lose commits in a failover.")
        mode.format = .option(.choice(["synchronous", "strict", "asynchronous"]))
        let address = FormField(
            name: "virtual-ip:ip", label: "Address", isRequired: true,
            help:
                "It follows the primary. The database of the node that serves this page is adopted, or one is created.")
        let readers = FormField(name: "reader-ip:ip", label: "Address for readers", help: "It prefers a standby.")
        let directories = [
            FormField(name: "data_directory", label: "Data directory", help: "If the node has several databases"),
            FormField(
                name: "bin_directory", label: "Program directory", help: "If PostgreSQL is not installed from a package"
            ),
        ]
        return [
            FormSection(fields: [name, address, readers, mode]),
            FormSection(title: "More options", fields: directories, isCollapsed: true),
        ]
    }

    private var sections: [FormSection] {
        if kind == "postgresql" { return databaseSections }
        func field(_ name: String, _ label: String, _ help: String, example: String? = nil) -> FormField {
            FormField(name: name, label: label, isRequired: name == kind, defaultValue: example, help: help)
        }
        func checkbox(_ name: String, _ label: String, _ help: String) -> FormField {
            FormField(name: name, label: label, format: .option(.flag), help: help, isCheckbox: true)
        }
        let application =
            switch kind {
            case "unit": [field("unit", "Unit", "Installed on every node. If it is running, it is not restarted.")]
            case "command":
                [
                    field("command", "Command", "A shell command that stays in the foreground"),
                    field("user", "User", "The user that runs it", example: "root"),
                    field("directory", "Directory", "Its working directory"),
                ]
            case "container":
                [field("container", "Container", "A podman container that root has created on every node")]
            default:
                [
                    field("image", "Image", "A podman image that is on every node"),
                    field("run-options", "Run options", "Options of podman run, such as -p 80:80"),
                ]
            }
        var name = field("name", "Name", "The name of the resource. The default is that of the application.")
        name.format = .identifier
        return [
            FormSection(
                fields: application + [
                    name,
                    field(
                        "address", "Addresses",
                        "Virtual IP addresses that move with it, such as 10.0.0.10, separated by spaces"),
                    field(
                        "check", "Health check",
                        "A URL such as http://localhost:8080/health, tcp://HOST:PORT, or a command"),
                    field(
                        "file", "Files",
                        "Files or directories that should be the same on all nodes, separated by spaces"),
                    checkbox(
                        "copy-files", "Copy the files",
                        "From this node to the others. The preview shows the differences."),
                    checkbox(
                        "all-nodes", "Run on all nodes",
                        "Only the addresses move. For an application that keeps no data."),
                ]),
            FormSection(
                title: "More options",
                fields: [
                    field("interface", "Interface", "For the addresses. The default is the one in their network."),
                    field(
                        "interval", "Interval", "The time between monitors: 5s with a health check, and otherwise 10s"),
                    field(
                        "startup", "Startup time", "The time allowed to pass the health check after a start",
                        example: "60s"),
                    checkbox("force", "Skip offline nodes", "They are not checked or prepared."),
                ], isCollapsed: true),
        ]
    }
}
