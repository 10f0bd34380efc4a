internal import Accounts
internal import CIB
internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// `cibadmin`: the document itself, under the incumbent's options; `cib …` does the work.
///
/// - Source: cibadmin(8).
let cibadminProgram = Command(
    "cibadmin", "Query and change the CIB as XML",
    usage: ["-Q [-o SECTION|-A XPATH]", "-C|-R|-M|-D|-P [-o SECTION] -X XML|-x FILE|-p"],
    options: [
        CommandOption("query", "Q", "Print the CIB, a section, or what an XPath expression selects"),
        CommandOption("create", "C", "Add an element"), CommandOption("replace", "R", "Replace an element"),
        CommandOption("modify", "M", "Merge into an element"), CommandOption("delete", "D", "Delete an element"),
        CommandOption("delete-all", "d", "Delete all that match"), CommandOption("patch", "P", "Apply a patch"),
        CommandOption("upgrade", "u", "State the newest schema that the CIB conforms to"),
        CommandOption("erase", "E", "Empty the CIB"), CommandOption("bump", "B", "Raise the epoch"),
        CommandOption("md5-sum", "5", "Print the digest of a CIB as stored"),
        CommandOption("md5-sum-versioned", "6", "Print the digest by which programs compare copies of a CIB"),
        CommandOption("empty", "a", "Print an empty CIB; its schema may follow"),
        CommandOption("scope", "o", value: "SECTION", "Only this section"),
        CommandOption("xpath", "A", value: "XPATH", "What the expression selects"),
        CommandOption("xml-text", "X", value: "XML", "The element"),
        CommandOption("xml-file", "x", value: "FILE", "A file with the element"),
        CommandOption("xml-pipe", "p", "The element on standard input"),
        CommandOption("allow-create", "c", "With -M and -R: add it when it is not there"),
        CommandOption("force", "f", "In spite of warnings"), CommandOption("local", "l", "Accepted, has no effect"),
        CommandOption("sync-call", "s", "Accepted, has no effect"),
        CommandOption("node", "N", value: "NODE", "Accepted, has no effect: all nodes know the same"),
        CommandOption("no-children", "n", "Without what is inside"),
        CommandOption("node-path", "e", "With -A: where the elements are, instead of them"),
        CommandOption("user", "U", value: "USER", "With this user's rights: for root and hacluster"),
        CommandOption(
            "show-access", "S", value: "FORM",
            "With -Q and -U: mark what the user may read and write; FORM is color, text, namespace or auto"
        ).withOptionalValue,
        CommandOption("timeout", "t", value: "SECONDS", "With --wait"),
    ] + commonIncumbentOptions
) { session, arguments in
    let verbs = [
        "query", "create", "replace", "modify", "delete-all", "delete", "patch", "upgrade", "erase", "bump", "md5-sum",
        "md5-sum-versioned", "empty",
    ]
    guard let verb = verbs.first(where: arguments.has) else {
        throw CommandFailure.usage("what is to be done? --help lists the options")
    }
    if verb != "empty", let word = arguments.word(0) {
        throw CommandFailure.usage("unexpected word \"\(word)\": --help lists the options")
    }
    if arguments.has("show-access") { return try showAccess(session, arguments, verb: verb) }
    if let user = arguments.value("user") { session.options.user = user }
    if ["erase", "upgrade", "delete-all"].contains(verb), !arguments.has("force") {
        throw CommandFailure(.unsafe, "--\(verb) can change much of the configuration: it needs --force")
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
    try judgingConfiguration { try session.run(["cib"] + words) }
}

/// Prints the CIB with what a user may do in it, whether access is restricted now or not.
private func showAccess(_ session: Session, _ arguments: Arguments, verb: String) throws {
    guard let user = arguments.value("user"), verb == "query" else {
        throw CommandFailure.usage("--show-access needs --query, and --user with the name of a user")
    }
    let word = arguments.value("show-access") ?? ""
    let isAutomatic = word.isEmpty || word == "auto"
    let usual = session.console.usesColour ? AccessPicture.Form.colour : .text
    guard let form = isAutomatic ? usual : AccessPicture.Form(rawValue: word) else {
        throw CommandFailure.usage("Unrecognized value for --show-access: \"\(word)\"")
    }
    guard let subject = AccessSubject(restricted: user, groups: Account(name: user)?.memberships ?? []) else {
        throw CommandFailure(.configuration, "user \(user) may read and write everything: no access rule counts")
    }
    let document = try session.connection().document()
    var (element, access) = (
        document.root, try AccessRules(evaluating: document, for: subject).access(to: document.root)
    )
    for part in arguments.value("scope").flatMap(CIBSection.init(rawValue:))?.path ?? [] {
        guard let index = element.childIndex(part) else { throw CommandFailure.nothingThere }
        (element, access) = (element.children[index], access.children[index])
    }
    session.console.write(
        "<!-- ACLs as evaluated for user \(user) -->\n" + AccessPicture(element, access, form: form).text)
}

/// Prints what an expression selects; several elements in one, so that programs can read them.
private func showMatches(_ session: Session, _ arguments: Arguments) throws {
    let path = arguments.value("xpath") ?? arguments.value("scope").map { "//\($0)" } ?? "/cib"
    if arguments.has("node-path") {
        let root = try session.connection().root()
        let places = try root.select(xpath: path)
        guard !places.isEmpty else { throw CommandFailure.nothingThere }
        for place in places { session.console.print(root.way(along: place)) }
        return
    }
    var elements = try found(path, session)
    guard let first = elements.first else { throw CommandFailure.nothingThere }
    if arguments.has("no-children") {
        for index in elements.indices { elements[index].nodes = [] }
    }
    let shown = elements.count == 1 ? elements.first ?? first : XMLElement("xpath-query", children: elements)
    session.console.write(shown.formatted())
}

private func found(_ xpath: String, _ session: Session) throws(CommandFailure) -> [XMLElement] {
    do { return try session.connection().query(xpath: xpath) } catch {
        // What selects nothing by its kind finds nothing, to this program.
        guard [.dataError, .usage].contains(error.code) else { throw error }
        throw CommandFailure(.noSuchObject, error.message, advice: error.advice)
    }
}

private func showDigest(_ session: Session, _ arguments: Arguments) throws {
    let root: XMLElement
    let path = arguments.value("xml-file") ?? (arguments.has("xml-pipe") ? "-" : nil)
    if let bytes = try arguments.value("xml-text").map({ Array($0.utf8) }) ?? path.map(readFile) {
        do { root = try XMLElement(parsing: bytes) } catch { throw CommandFailure(.configuration, "\(error)") }
    } else {
        root = try session.connection().document().root
    }
    let isVersioned = arguments.has("md5-sum-versioned")
    let title = isVersioned ? "Versioned (\(root["crm_feature_set"] ?? "")) digest" : "Digest"
    session.console.plainError(title + ": ", end: "")
    session.console.print(isVersioned ? versionedDigest(of: root) : storageDigest(of: root))
}

extension XMLElement {
    /// How to get to an element inside, as an XPath expression.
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
