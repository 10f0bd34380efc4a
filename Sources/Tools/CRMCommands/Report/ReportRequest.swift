internal import APIMessages
internal import Basics
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport
internal import XMLTree

/// The contents and destination of a report, parsed from the command line.
struct ReportRequest {
    var period: Period
    /// The name of the top-level directory in the archive.
    var name: String
    /// The output path without an extension, or `-` to stream to standard output.
    var destination: String
    var localNode: String
    var otherNodes: [String]
    /// A regular expression for additional parameter names whose values are hidden.
    var hidden: String?
    /// A regular expression for additional log lines to include in `analysis.txt`.
    var logPattern: String?
    var additionalLogs: [String]
    var takesOwnLog: Bool
    /// The options that are forwarded to the other nodes.
    private var commonOptions: [String] = []
    private var isDirectory: Bool
    private var shell: String
    private var user: String

    init(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
        if arguments.words.count > 1 {
            throw .usage("report: unexpected argument \"\(arguments.words[1])\"; specify only one DEST")
        }
        var wanted = arguments
        if let from = arguments.value("from") { wanted.set("since", from) } else { wanted.set("since", "12h") }
        if let to = arguments.value("to") { wanted.set("until", to) }
        period = try Period(wanted)
        let date = CivilClock(now: session.facilities.now(), offset: TimeText.local.offset(Int64(time(nil))))
        destination = arguments.value("dest") ?? arguments.word(0) ?? date.text(format: "pcmk-%a-%d-%b-%Y")
        for ending in [".tar.bz2", ".tar.gz", ".tar"] where destination.hasSuffix(ending) {
            destination.removeLast(ending.count)
        }
        name = destination == "-" ? "part" : String(destination.split(separator: "/").last ?? "report")
        isDirectory = arguments.has("as-directory")
        shell = arguments.value("rsh") ?? (["ssh", "-T"] + SSHLogin.timeouts).joined(separator: " ")
        user = arguments.value("user") ?? "root"
        hidden = arguments.has("hide") ? "^(\(try Self.expression(arguments.all("hide"))))$" : nil
        logPattern = arguments.has("find") ? try Self.expression(arguments.all("find")) : nil
        additionalLogs = arguments.all("logfile")
        takesOwnLog = !arguments.has("no-logs")
        for option in ["hide", "find", "logfile"] {
            commonOptions += arguments.all(option).flatMap { ["--\(option)", $0] }
        }
        if !takesOwnLog { commonOptions.append("--no-logs") }
        // Ignore errors, because reports are often made while the cluster is down.
        let members = try? session.connection().query(xpath: "/cib/configuration/nodes/node").compactMap { $0["uname"] }
        let local = (try? session.connection().activity())?.node ?? session.facilities.hostName
        localNode = local
        let named = (arguments.all("nodes") + arguments.all("node")).flatMap {
            $0.split(separator: " ").map(String.init)
        }
        otherNodes = (named.isEmpty ? members ?? [] : named).filter { $0 != local }
        if arguments.has("single-node") || arguments.has("sos-mode") { otherNodes = [] }
        // These names are used in shell commands, so restrict their characters.
        for word in otherNodes + [name, localNode, user] where !word.allSatisfy(Self.isHarmless) || word.hasPrefix("-")
        {
            throw .usage(
                "report: invalid name \"\(word)\": use only letters, digits and -_.:@, and do not start with -")
        }
        guard destination == "-" || !destination.contains("'") else {
            throw .usage("report: DEST must not contain a single quote (')")
        }
    }

    /// Combines patterns into one regular expression. An invalid pattern is an error, because ignoring it could expose
    /// sensitive values.
    private static func expression(_ patterns: [String]) throws(CommandFailure) -> String {
        for pattern in patterns where PatternExpression(pattern) == nil {
            throw .usage("report: \"\(pattern)\" is not a valid regular expression, such as \"secret|.*key\"")
        }
        return patterns.map { "(\($0))" }.joined(separator: "|")
    }

    private static func isHarmless(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber || "-_.:@".contains(character))
    }

    /// Collects another node's part of the report and unpacks it. Returns whether that succeeded.
    func fetch(_ node: String, into directory: String, _ session: Session) -> Bool {
        var words = ["lockstep", "report", "--single-node", "--from", "@\(Int64(period.begin))"]
        if period.end.isFinite { words += ["--to", "@\(Int64(period.end))"] }
        words += commonOptions + ["--dest", "-"]
        // The pipeline's status is that of tar, which fails on an empty stream.
        return runShellLine(
            "\(shell) \"$1\" \"$2\" 2>/dev/null | tar -C \"$3\" -xf - 2>/dev/null",
            SSHLogin(node: node, user: user, session).destination,
            words.map(shellWord).joined(separator: " "), directory)
    }

    /// Copies or archives the directory to the destination, and returns the resulting path.
    func deliver(_ directory: String) throws(CommandFailure) -> String {
        // The destination may be in a service's directory, where cp and tar would follow that user's links.
        do { return try isDirectory ? copy(directory) : archive(directory) } catch {
            throw error as? CommandFailure ?? CommandFailure(.cannotCreate, "cannot write the report: \(error)")
        }
    }

    private func copy(_ directory: String) throws -> String {
        let path = Directory.exists(destination) ? "\(destination)/\(name)" : destination
        try PinnedPath.withEntry(absolutePath(path)) { try Directory.create($0, mode: 0o700) }
        let target = try PinnedPath.lookUp(path)
        guard target.isProtected else {
            throw CommandFailure(.cannotCreate, "another user can write to \(path). Choose another destination")
        }
        let isCopied = target.withPath {
            runShellLine("cp -r \"$1/.\" \"$2/\"", directory, $0.replacing("self", with: String(getpid())))
        }
        guard isCopied else { throw CommandFailure(.cannotCreate, "cannot write \(destination)") }
        return destination
    }

    private func archive(_ directory: String) throws -> String {
        let (option, suffix) = runShellLine("command -v bzip2 >/dev/null") ? ("-cjf", ".tar.bz2") : ("-czf", ".tar.gz")
        guard runShellLine("tar -C \"$1/..\" \(option) \"$1\(suffix)\" \"$2\"", directory, name) else {
            throw CommandFailure(.cannotCreate, "cannot write \(directory)\(suffix)")
        }
        try PinnedPath.withEntry(absolutePath(destination + suffix)) {
            try File.replace(
                $0, with: try File.read(directory + suffix, limit: .max), permissions: .exactly(0o600), via: .perProcess
            )
        }
        return destination + suffix
    }
}
