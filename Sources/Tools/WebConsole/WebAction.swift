internal import Accounts
internal import CIB
internal import ClusterClient
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import JSONText
internal import ToolReports

/// Something that the page's buttons do: a command, as it would be typed.
struct WebAction {
    private static let ofResources: Set = ["start", "stop", "move", "clear", "cleanup"]
    private static let ofNodes: Set = ["standby", "online"]

    private let verb: String
    private let object: String
    /// Where a resource shall go.
    private let target: String?

    init(_ order: JSON) throws(CommandFailure) {
        verb = order["action"]?.string ?? ""
        guard Self.ofResources.contains(verb) || Self.ofNodes.contains(verb) else {
            throw .usage("there is no action \"\(verb)\"")
        }
        object = try Self.name(order["object"])
        target = verb == "move" ? try Self.name(order["node"]) : nil
    }

    /// A name that no command takes for something else.
    static func name(_ value: JSON?) throws(CommandFailure) -> String {
        guard let name = value?.string, let first = name.utf8.first, first != UInt8(ascii: "-"),
            name.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
        else { throw .usage("expected the name of a resource or node") }
        return name
    }

    /// The command, for things that there are.
    func words(_ session: Session) throws(CommandFailure) -> [String] {
        let draft = try session.currentDraft()
        if Self.ofNodes.contains(verb) {
            _ = try draft.requireNode(object)
            return ["node", verb, object]
        }
        _ = try draft.requireResource(object)
        if let target { _ = try draft.requireNode(target) }
        return ["resource", verb, object] + (target.map { [$0] } ?? [])
    }

    /// What it would do.
    struct Plan {
        /// Each completes a sentence that begins with "this".
        var phrases: [String] = []
        var remarks: [String] = []
    }

    /// Finds out what it would do, or why it is refused, without doing it.
    ///
    /// - Parameter isBrief: whether it is enough to know that it is not refused.
    func rehearse(for user: String, _ desk: ClusterDesk, isBrief: Bool = false) throws -> Plan {
        let whole = try desk.session(for: nil, ClusterDesk.Said()).connection().document()
        let live = try desk.session(for: user, ClusterDesk.Said()).connection()
        let subject = AccessSubject(restricted: user, groups: Account(name: user)?.memberships ?? [])
        let stage = RehearsalConnection(whole, live: live, subject: subject)
        let said = ClusterDesk.Said()
        let session = desk.session(for: user, said, connection: stage)
        let before = try stage.document()
        // Of forgotten failures no document tells what follows, but the command does.
        session.foretells = verb == "cleanup" && !isBrief
        try session.run(try words(session))
        guard !isBrief else { return Plan() }
        var plan = Plan()
        for remark in said.remarks {
            if remark.hasPrefix("this ") {
                plan.phrases.append(String(remark.dropFirst(5)))
            } else {
                plan.remarks.append(remark)
            }
        }
        let after = try stage.document()
        if after.configuration != before.configuration || after.status != before.status {
            plan.phrases += try session.consequences(of: after, insteadOf: before, namesStarts: true).phrases
        }
        return plan
    }
}
