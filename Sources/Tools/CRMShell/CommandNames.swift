internal import CommandSession

/// The command names and aliases of crmsh 4.4 to 5.1, by level. The top level has the empty name.
let crmshCommands: [String: [String]] = [
    "":
        "cib cibstatus cluster configure corosync history maintenance node options ra report resource sbd script site status verify",
    "cib": "cibstatus new import delete reset commit diff list use",
    "cibstatus": "load save origin show quorum node ticket op run simulate",
    "cluster": """
    start stop restart enable disable init join remove delete rename geo_init geo_join geo_init_arbitrator health status
    wait_for_startup run copy diff crash_test
    """,
    "configure": """
    ra cib cibstatus template history assist show get_property get-property filter set modgroup edit verify validate-all
    validate_all save load graph delete rm default-timeouts default_timeouts rename erase refresh ptest simulate commit
    upgrade schema node primitive resource bundle group clone ms master rsc_template location colocation collocation
    order rsc_ticket property rsc_defaults op_defaults fencing_topology xml monitor user role acl_target tag alert rsctest
    """,
    "corosync": "status reload push pull diff edit show log add-node del-node get set link",
    "history": """
    source limit timeframe refresh detail setnodes info latest resource node log events peinputs transitions transition
    show graph diff wdiff session exclude
    """,
    "maintenance": "on off action",
    "node":
        "show list standby online maintenance ready fence clearstate delete attribute utilization status-attr server",
    "ra": "classes providers list info meta validate",
    "resource": """
    status show list start stop restart promote scores locate demote manage unmanage move migrate ban clear unmove unban
    unmigrate cleanup operations constraints failcount param secret meta utilization refresh reprobe maintenance trace
    untrace
    """,
    "script": "list show info describe verify run json",
    "site": "ticket",
].mapValues { (names: String) in names.split(whereSeparator: \.isWhitespace).map(String.init) }

/// The crmsh commands at the top level that Lockstep lacks, each with advice on what to use instead.
let unsupportedCommands = [
    "template": "To load configuration from a file, run: crm configure load update FILE. See examples/ for samples.",
    "assist": "To define a resource template, use \"crm configure rsc_template\".",
    "sbd": "To use an SBD disk, run: sbd -d DISK create, then crm fencing setup. To check it, run: crm fencing status",
]

/// The words that the interactive shell understands at every level.
private let shellWords = ["help", "quit", "bye", "exit", "up", "end", "back", "cd", "ls"]

func commandLevel(named word: String) -> CommandLevel? { commandLevels.first { $0.answers(to: word) } }

/// Resolves abbreviated command names.
struct Abbreviations {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns the commands of a level, or of the top level, that `word` may stand for.
    ///
    /// A word is a full name or the start of one. Under the name `crm`, it may also leave out letters, as in crmsh.
    /// crmsh's commands come first, so that Lockstep's additions never make an existing script ambiguous.
    func commands(matching word: String, in level: CommandLevel?) -> [String] {
        let isExact = level.map { $0.command(word) != nil } ?? plainCommands.contains { $0.answers(to: word) }
        if isExact || level == nil && commandLevel(named: word) != nil { return [word] }
        let theirs = (crmshCommands[level?.name ?? ""] ?? []) + shellWords
        let ours = level.map { $0.commands.filter { !$0.isHidden }.map(\.name) } ?? topLevelWords(session)
        let word = word.lowercased()
        if theirs.contains(word) || ours.contains(word) { return [word] }
        guard !word.isEmpty else { return [] }
        let rounds = [
            theirs.filter { $0.hasPrefix(word) },
            // `stop` must not be taken for `stop-node`.
            ours.filter { $0.hasPrefix(word) && !$0.contains("-") },
            theirs.filter { session.actsAsCrmsh && $0.first == word.first && $0.containsInOrder(word) },
        ]
        let names = rounds.first { !$0.isEmpty } ?? []
        return Set(names.map { level?.command($0)?.name ?? $0 }).sorted()
    }

    /// Returns the full name of the one command that `word` stands for, or else `word` itself.
    func expanded(_ word: String, in level: CommandLevel? = nil) -> String {
        let names = commands(matching: word, in: level)
        return names.count == 1 ? names[0] : word
    }
}

extension String {
    fileprivate func containsInOrder(_ letters: String) -> Bool {
        reduce(letters[...]) { rest, letter in rest.first == letter ? rest.dropFirst() : rest }.isEmpty
    }
}
