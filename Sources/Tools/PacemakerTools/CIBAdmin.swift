internal import CIB
internal import CRMCommands
internal import CommandSession
internal import Linux
internal import ToolSupport
internal import XMLTree

/// `cibadmin`: queries and changes the CIB with Pacemaker's options, by delegating to the `cib` commands.
///
/// - Source: cibadmin(8).
let cibadminProgram = Command(
    "cibadmin", "Query and change the CIB as XML",
    usage: ["-Q [-o SECTION|-A XPATH]", "-C|-R|-M|-D|-P [-o SECTION] -X XML|-x FILE|-p"],
    options: [
        CommandOption("query", "Q", "Print the CIB, a section, or the matches of an XPath (default)"),
        CommandOption("create", "C", "Add an element"), CommandOption("replace", "R", "Replace an element"),
        CommandOption("modify", "M", "Merge XML into an element"), CommandOption("delete", "D", "Delete an element"),
        CommandOption("delete-all", "d", "Delete all matching elements"), CommandOption("patch", "P", "Apply a patch"),
        CommandOption("upgrade", "u", "Upgrade the CIB to the newest schema"),
        CommandOption("erase", "E", "Erase the CIB"), CommandOption("bump", "B", "Increment the epoch"),
        CommandOption("md5-sum", "5", "Print the on-disk digest of a CIB"),
        CommandOption("md5-sum-versioned", "6", "Print the digest used to compare CIB replicas"),
        CommandOption("empty", "a", "Print an empty CIB, optionally for a given schema"),
        CommandOption("scope", "o", value: "SECTION", "Limit the operation to this section"),
        CommandOption("xpath", "A", value: "XPATH", "Select elements with an XPath expression"),
        CommandOption("xml-text", "X", value: "XML", "Use this XML as input"),
        CommandOption("xml-file", "x", value: "FILE", "Read XML from FILE"),
        CommandOption("xml-pipe", "p", "Read XML from standard input"),
        CommandOption("allow-create", "c", "With -M or -R: create the element if it does not exist"),
        CommandOption("score", "With -M: treat NAME++ and NAME+=N as increments (default)"),
        CommandOption("update-status", "Ignored: node state and operation history cannot be edited"),
        CommandOption("force", "f", "Proceed despite warnings"),
        CommandOption("local", "l", "Ignored (accepted for compatibility)"),
        CommandOption("sync-call", "s", "Ignored (accepted for compatibility)"),
        CommandOption("node", "N", value: "NODE", "Ignored: all nodes have the same CIB"),
        CommandOption("no-children", "n", "Omit child elements from the output"),
        CommandOption("node-path", "e", "With -A: print the paths of the matching elements"),
        CommandOption("user", "U", value: "USER", "Run with USER's permissions (root and hacluster only)"),
        CommandOption(
            "show-access", "S", value: "FORM",
            "With -Q and -U: show the user's ACL permissions; FORM is color, text, namespace or auto"
        ).withOptionalValue,
        CommandOption("timeout", "t", value: "SECONDS", "Time limit for --wait"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    try wrapOutput(session, arguments) {
        try runCIBAdmin(session, arguments)
    } in: { text in
        arguments.has("md5-sum") || arguments.has("md5-sum-versioned")
            ? XMLElement("md5-sum", ["digest": trimmed(text)]) : XMLElement("output", text: text)
    }
}

private func runCIBAdmin(_ session: Session, _ arguments: Arguments) throws {
    let verbs = [
        "query", "create", "replace", "modify", "delete-all", "delete", "patch", "upgrade", "erase", "bump", "md5-sum",
        "md5-sum-versioned", "empty",
    ]
    let given = verbs.first(where: arguments.has)
    // A query would ignore the input, and report success for a change that was not made.
    if given == nil, ["xml-text", "xml-file", "xml-pipe"].contains(where: arguments.has) {
        throw CommandFailure.usage("XML input requires an operation, such as --modify or --replace; see --help")
    }
    let verb = given ?? "query"
    if verb != "empty", let word = arguments.word(0) {
        throw CommandFailure.usage("unexpected argument \"\(word)\"; see --help")
    }
    if arguments.has("update-status") {
        session.console.warning("--update-status has no effect: node state and operation history cannot be edited")
    }
    if arguments.has("show-access") { return try showAccess(session, arguments, verb: verb) }
    if let user = arguments.value("user") { session.options.user = user }
    if ["erase", "upgrade", "delete-all"].contains(verb), !arguments.has("force") {
        throw CommandFailure(.unsafe, "--\(verb) can change large parts of the configuration, so it requires --force")
    }
    if verb == "empty" {
        var root = CIBDocument().root
        root["epoch"] = "1"
        if let schema = arguments.word(0) { root["validate-with"] = schema }
        return session.console.write(root.formatted())
    }
    if verb.hasPrefix("md5-sum") { return try showDigest(session, arguments) }
    if verb == "query", arguments.has("xpath") || arguments.has("no-children") {
        return try showMatches(session, arguments)
    }
    var words = [["md5-sum": "md5", "delete-all": "delete"][verb] ?? verb]
    if verb == "delete-all" { words.append("--all") }
    if arguments.has("allow-create"), verb == "modify" { words.append("--allow-create") }
    let isAboutElement = ["create", "replace", "modify", "delete", "delete-all"].contains(verb)
    if isAboutElement || verb == "query", let section = arguments.value("scope") { words += ["--scope", section] }
    if ["query", "delete", "delete-all"].contains(verb), let xpath = arguments.value("xpath") {
        words += ["--xpath", xpath]
    }
    if isAboutElement || verb == "patch" {
        if let text = arguments.value("xml-text") { words += ["--xml-text", text] }
        if let file = arguments.value("xml-file") { words += ["--xml-file", file] }
        if arguments.has("xml-pipe") { words += ["--xml-file", "-"] }
    }
    session.options.forces = session.options.forces || verb == "erase" && arguments.has("force")
    try reportingConfigurationErrors { try session.run(["cib"] + words) }
}

/// Prints the CIB annotated with a user's permissions, whether or not ACLs are enabled.
private func showAccess(_ session: Session, _ arguments: Arguments, verb: String) throws {
    guard let user = arguments.value("user"), verb == "query" else {
        throw CommandFailure.usage("--show-access requires --query and --user")
    }
    let word = arguments.value("show-access") ?? ""
    let isAutomatic = word.isEmpty || word == "auto"
    let usual = session.console.usesColor ? AnnotatedCIB.Form.color : .text
    guard let form = isAutomatic ? usual : AnnotatedCIB.Form(rawValue: word) else {
        throw CommandFailure.usage("Unrecognized value for --show-access: \"\(word)\"")
    }
    guard let subject = ACLSubject(restricted: user, groups: Account(name: user)?.memberships ?? []) else {
        throw CommandFailure(.configuration, "ACLs do not apply to user \(user), who has full access")
    }
    let document = try session.connection().document()
    var (element, access) = (
        document.root, try ACLPermissions(evaluating: document, for: subject).access(to: document.root)
    )
    for part in arguments.value("scope").flatMap(CIBSection.init(rawValue:))?.path ?? [] {
        guard let index = element.childIndex(part) else { throw CommandFailure.noSuchDevice }
        (element, access) = (element.children[index], access.children[index])
    }
    session.console.write(
        "<!-- ACLs as evaluated for user \(user) -->\n" + AnnotatedCIB(element, access, form: form).text)
}

/// Prints the matching elements. Several matches are wrapped in one element, so that the output is well-formed XML.
private func showMatches(_ session: Session, _ arguments: Arguments) throws {
    let path = arguments.value("xpath") ?? arguments.value("scope").map { "//\($0)" } ?? "/cib"
    if arguments.has("node-path") {
        let root = try session.connection().root()
        let places = try root.select(xpath: path)
        guard !places.isEmpty else { throw CommandFailure.noSuchDevice }
        let paths = places.map { root.way(along: $0) }
        guard arguments.value("output-as") == "xml" else { return session.console.print(paths.joined(separator: "\n")) }
        let matches = paths.map { XMLElement("xpath-query-path", ["id": $0]) }
        return session.console.write(XMLElement("xpath-query", children: matches).formatted())
    }
    var elements = try found(path, session)
    guard let first = elements.first else { throw CommandFailure.noSuchDevice }
    if arguments.has("no-children") {
        for index in elements.indices { elements[index].nodes = [] }
    }
    let shown = elements.count == 1 ? elements.first ?? first : XMLElement("xpath-query", children: elements)
    session.console.write(shown.formatted())
}

private func found(_ xpath: String, _ session: Session) throws(CommandFailure) -> [XMLElement] {
    do { return try session.connection().query(xpath: xpath) } catch {
        // cibadmin reports an expression that cannot select elements as "not found".
        guard [.dataError, .usage].contains(error.code) else { throw error }
        throw CommandFailure(.noSuchObject, error.message, advice: error.advice)
    }
}

private func showDigest(_ session: Session, _ arguments: Arguments) throws {
    let root: XMLElement
    let path = arguments.value("xml-file") ?? (arguments.has("xml-pipe") ? "-" : nil)
    if let bytes = try arguments.value("xml-text").map({ Array($0.utf8) }) ?? path.map({ try readFile($0) }) {
        do { root = try XMLElement(parsing: bytes) } catch { throw CommandFailure(.configuration, "\(error)") }
    } else {
        root = try session.connection().document().root
    }
    let isVersioned = arguments.has("md5-sum-versioned")
    let title = isVersioned ? "Versioned (\(root["crm_feature_set"] ?? "")) digest" : "Digest"
    if arguments.value("output-as") != "xml" { session.console.plainError(title + ": ", end: "") }
    session.console.print(isVersioned ? versionedDigest(of: root) : storageDigest(of: root))
}

extension XMLElement {
    /// Returns the XPath of the descendant at `path`.
    fileprivate func way(along path: XMLIndexPath) -> String {
        var element = self
        var way = "/\(name)"
        for index in path {
            element = element.children[index]
            way += "/\(element.name)" + (element.id.map { "[@id='\($0)']" } ?? "")
        }
        return way
    }
}
