internal import CIB
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `crm_ticket`: shows, grants and revokes this site's tickets. Booth uses it.
///
/// - Source: crm_ticket(8); output and exit codes match Pacemaker 2.1.5.
package let crmTicketProgram = Command(
    "crm_ticket", "Show, grant and revoke tickets",
    usage: ["-l|-L|-w|-q|-c [-t TICKET]", "-t TICKET -g|-r|-s|-a|-C", "-t TICKET -G|-D NAME, -S NAME -v VALUE"],
    options: [
        CommandOption("ticket", "t", value: "TICKET", "Ticket ID"),
        CommandOption("info", "l", "Show whether tickets are granted"),
        CommandOption("details", "L", "Show tickets with all their attributes"),
        CommandOption("raw", "w", "List ticket IDs only"),
        CommandOption("query-xml", "q", "Show the ticket state as XML"),
        CommandOption("constraints", "c", "Show the ticket constraints as XML"),
        CommandOption("grant", "g", "Grant the ticket to this site"),
        CommandOption("revoke", "r", "Revoke the ticket from this site, triggering loss-policy"),
        CommandOption("standby", "s", "Put the ticket in standby, stopping its resources gracefully"),
        CommandOption("activate", "a", "Take the ticket out of standby"),
        CommandOption("get-attr", "G", value: "NAME", "Show an attribute of the ticket"),
        CommandOption("set-attr", "S", value: "NAME", "Set an attribute to the value of -v"),
        CommandOption("delete-attr", "D", value: "NAME", "Delete an attribute"),
        CommandOption("attr-value", "v", value: "VALUE", "The value for -S"),
        CommandOption("default", "d", value: "VALUE", "Value for -G to show if the attribute is not set"),
        CommandOption("cleanup", "C", "Delete the ticket's state"),
        CommandOption("force", "f", "Confirm a grant, revocation or cleanup"),
        CommandOption("set-name", "n", value: "ID", "Ignored (accepted for compatibility)"),
        CommandOption("nvpair", "i", value: "ID", "Ignored (accepted for compatibility)"),
    ] + commonToolOptions
) { session, arguments in
    let isQuery = ["info", "details", "raw", "query-xml", "constraints"].contains { arguments.has($0) }
    if isQuery { return try showTickets(session, arguments) }
    let change = try TicketChange(arguments)
    let isForgotten = arguments.has("cleanup")
    guard !change.isEmpty || isForgotten || arguments.has("get-attr") else {
        throw CommandFailure.usage("Must supply a command")
    }
    guard let ticket = arguments.value("ticket") else { throw CommandFailure.usage("Must supply ticket ID with -t") }
    let state = try session.ticketStates().first { $0.id == ticket }
    if let name = arguments.value("get-attr") {
        guard let value = state?[name] ?? arguments.value("default") else {
            throw ProgramExit(status: ExitCode.noSuchObject.rawValue)
        }
        session.console.print(value)
    } else if isForgotten {
        try forget(ticket, state, session, isForced: arguments.has("force"))
    } else {
        if !arguments.has("force") { try change.requireForce(ticket, session) }
        guard let edit = change.edit(of: ticket, state, at: session.facilities.now()) else { return }
        _ = try session.connection().change([edit], expecting: nil)
    }
}

extension Session {
    fileprivate func ticketStates() throws(CommandFailure) -> [XMLElement] {
        try connection().query(xpath: "/cib/status/tickets/ticket_state")
    }
}

// MARK: - Queries

private func showTickets(_ session: Session, _ arguments: Arguments) throws {
    let wanted = arguments.value("ticket")
    func show(_ title: String, _ elements: [XMLElement]) throws(CommandFailure) {
        guard let first = elements.first else { throw CommandFailure.noSuchDevice }
        let shown = elements.count == 1 ? first : XMLElement("xpath-query", children: elements)
        session.console.write("\(title) XML:\n\n" + shown.formatted())
    }
    if arguments.has("constraints") {
        let constraints = try session.connection().query(xpath: "/cib/configuration/constraints//rsc_ticket")
        return try show("Constraints", constraints.filter { wanted == nil || $0["ticket"] == wanted })
    }
    if arguments.has("query-xml") {
        guard let wanted else { return try show("State", session.connection().query(xpath: "/cib/status/tickets")) }
        return try show("State", session.ticketStates().filter { $0.id == wanted })
    }
    let tickets = try session.status(withDetails: true).tickets.filter { wanted == nil || $0.id == wanted }
    if let wanted, tickets.isEmpty { throw CommandFailure(.noSuchObject, "No such ticket '\(wanted)'") }
    let states = arguments.has("details") ? try session.ticketStates() : []
    for ticket in tickets {
        if arguments.has("raw") {
            session.console.print(ticket.id)
            continue
        }
        var line = ticket.id + (ticket.isGranted ? "\tgranted " : "\trevoked ")
        line += ticket.isStandby ? "[standby]" : "         "
        let details = states.first { $0.id == ticket.id }?.attributes.filter { $0.name != "id" } ?? []
        if !details.isEmpty {
            let table = details.map { (key: $0.name, value: $0.value) }
            line +=
                " (" + TableOrder.sorted(entries: table).map { "\($0)=\(detail($0, $1))" }.joined(separator: ", ") + ")"
        } else if let time = ticket.lastGranted {
            line += " last-granted='\(TimeText.local.local(time))'"
        }
        session.console.print(line)
    }
}

/// Formats a ticket attribute for display. `last-granted` and `expires` are shown as local times; a non-numeric value
/// counts as 0.
private func detail(_ name: String, _ value: String) -> String {
    ["last-granted", "expires"].contains(name) ? "'\(TimeText.local.local(Int64(value) ?? 0))'" : value
}

// MARK: - Changes

/// The changes to a ticket's state that the options request. Ticket managers set several attributes in one call.
private struct TicketChange {
    /// The attributes to set, in command-line order.
    private var values: [(key: String, value: String)] = []
    private var deletions: [String] = []

    var isEmpty: Bool { values.isEmpty && deletions.isEmpty }

    init(_ arguments: Arguments) throws(CommandFailure) {
        var (name, value): (String?, String?)
        for (option, text) in arguments.values {
            switch option {
            case "grant": set("granted", "true")
            case "revoke": set("granted", "false")
            case "standby": set("standby", "true")
            case "activate": set("standby", "false")
            case "set-attr": name = text
            case "attr-value": value = text
            case "delete-attr": deletions.append(text)
            default: break
            }
            // Each -S is paired with a -v, which may come before or after it.
            if let known = name, let new = value {
                set(known, new)
                (name, value) = (nil, nil)
            }
        }
        if let name { throw .usage("Must supply value with -v for -S \(name)") }
        if let value, !isEmpty { throw .usage("Must supply attribute name with -S for -v \(value)") }
    }

    private mutating func set(_ name: String, _ value: String) {
        if let index = values.firstIndex(where: { $0.key == name }) {
            values[index].value = value
        } else {
            values.append((name, value))
        }
    }

    /// Rejects a grant or revocation made without `--force`. Two sites with the same ticket would run the same
    /// resources, and a site that loses one may be fenced.
    func requireForce(_ ticket: String, _ session: Session) throws(CommandFailure) {
        let granted = values.first { $0.key == "granted" }?.value
        if granted.flatMap({ Bool(flagText: $0) }) == true {
            session.console.print(
                "This command cannot verify that '\(ticket)' is not granted to another site. To grant it anyway, use --force."
            )
        } else if granted != nil || deletions.contains("granted") {
            warnOfLoss(ticket, session)
        } else {
            return
        }
        throw .notAllowed
    }

    /// Returns the CIB operation that applies these changes to a ticket, or `nil` if nothing changes.
    ///
    /// - Parameter former: The current `ticket_state` element, or `nil` if there is none.
    func edit(of ticket: String, _ former: XMLElement?, at time: WallTime) -> CIBOperation? {
        var state = former ?? XMLElement("ticket_state", ["id": ticket])
        for name in deletions where name != "id" { state[name] = nil }
        for (name, value) in TableOrder.sorted(entries: values) where name != "id" {
            state[name] = value
            if name == "granted", Bool(flagText: value) == true, !isGranted(former) {
                state["last-granted"] = String(time.seconds)
            }
        }
        if state == former || former == nil && values.isEmpty { return nil }
        if former != nil { return .replace(state, in: .section(.status)) }
        return .modify(XMLElement("tickets", children: [state]), in: .section(.status), allowsCreation: true)
    }
}

private func forget(_ ticket: String, _ state: XMLElement?, _ session: Session, isForced: Bool) throws {
    if !isForced {
        guard try session.status(withDetails: true).tickets.contains(where: { $0.id == ticket }) else {
            throw CommandFailure(.noSuchObject, "No such ticket '\(ticket)'")
        }
        if isGranted(state) {
            warnOfLoss(ticket, session)
            throw CommandFailure.notAllowed
        }
    }
    // A ticket that is used in constraints but has never been granted has no state.
    guard state != nil else { return }
    let deletion = CIBOperation.delete(XMLElement("ticket_state", ["id": ticket]), in: .section(.status))
    _ = try session.connection().change([deletion], expecting: nil)
    session.console.print("Cleaned up \(ticket)")
}

private func isGranted(_ state: XMLElement?) -> Bool { state?["granted"].flatMap { Bool(flagText: $0) } ?? false }

private func warnOfLoss(_ ticket: String, _ session: Session) {
    session.console.print(
        "Revoking '\(ticket)' triggers the loss-policy of dependent resources (see --constraints). "
            + "To stop them gracefully first, use --standby. To revoke it now, use --force.")
}

extension CommandFailure {
    fileprivate static let notAllowed = CommandFailure(.insufficientPrivileges, "Ticket modification not allowed")
}
