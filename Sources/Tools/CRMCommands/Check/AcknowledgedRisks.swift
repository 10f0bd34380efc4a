internal import Applications
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import NodeTasks
internal import ToolSupport
internal import XMLTree

/// The risks that follow from the administrator's choices, and that `crm status` is told not to repeat. They are the value of
/// the cluster option `acknowledged-risks`.
struct AcknowledgedRisks {
    enum Risk: String, CaseIterable {
        case powerLoss = "power-loss"
        case noFencing = "no-fencing"
        case noKey = "no-key"
        case untestedFencing = "untested-fencing"
    }

    fileprivate static let option = "acknowledged-risks"

    /// Each is a `Risk`, or the ID of a resource that need not survive the loss of its node.
    fileprivate let words: [String]

    init(_ reader: ConfigurationReader) {
        words = reader.acknowledgedRisks
    }

    func contains(_ risk: Risk) -> Bool { words.contains(risk.rawValue) }

    /// Returns the acknowledged resources. An application includes its addresses.
    func resources(in catalog: ApplicationCatalog) -> [String] {
        words + words.compactMap(catalog.application).flatMap(catalog.ownResources)
    }
}

let acknowledgeCommand = Command(
    "acknowledge", "Accept a risk, so that the status stops warning about it", usage: ["[RISK …] [--revoke]"],
    details: """
        "check survive" still names the consequence, and its exit status does not change. Without RISK, this lists the
        risks that have been accepted. They are:
          power-loss        A node cannot be fenced if its BMC loses power too
          no-fencing        Fencing is disabled, so resources can run twice
          no-key            The cluster has no key, so any host can pose as a member
          untested-fencing  Fencing has not been tested
          separate-pdus     A fencing level has only some of a node's PDUs
          RESOURCE          The resource cannot run anywhere if its node fails

        These change what Lockstep allows:
          paused-vm         Set up watchdogs as the only fencing of virtual machines
          storage-fencing   Fail over after only cutting off storage
          unverified-off    Believe any fence agent that finds a node already off
          unlogged-tables   Empty them when PostgreSQL's primary changes
          redis-crash       Let a crash empty all copies of Redis without appendonly
        """,
    options: [CommandOption("revoke", "Warn about these risks again")], words: [.resource]
) { session, arguments in
    let draft = try session.editor.draft()
    let present = AcknowledgedRisks(ConfigurationReader(draft.configuration)).words
    guard !arguments.words.isEmpty else { return present.forEach { session.console.print($0) } }
    let risks =
        AcknowledgedRisks.Risk.allCases.map(\.rawValue) + FencingRisk.allCases.map(\.rawValue)
        + DataRisk.allCases.map(\.rawValue)
    let known = arguments.has("revoke") ? present : risks + draft.resourceIDs
    if let word = arguments.words.first(where: { !known.contains($0) }) {
        throw CommandFailure.noSuchObject(
            "\"\(word)\" is not \(arguments.has("revoke") ? "acknowledged" : "a risk or a resource")",
            advice: suggestion(for: word, among: known)
                ?? "For the risks, run: \(session.programName) help check acknowledge")
    }
    let wanted =
        arguments.has("revoke") ? present.filter { !arguments.words.contains($0) } : (present + arguments.words).uniqued
    try session.editor.edit(checks: false) { draft throws(CommandFailure) in
        let pair = XMLElement("nvpair", ["name": AcknowledgedRisks.option, "value": wanted.joined(separator: " ")])
        try draft.mergeOptions(XMLElement("cluster_property_set", children: [pair]), into: .clusterOptions)
    }
}
