internal import APIClient
internal import Basics
internal import CIB
package import CommandSession
internal import Scheduler
internal import ToolSupport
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
        CommandOption("xml-file", "x", value: "FILE", "Use the CIB in FILE"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    if let path = arguments.value("xml-file") { session.options.place = .file(path) }
    var output = ToolPrinter(session).output(arguments)
    try runTicketCommand(session, arguments, &output)
    try ToolPrinter(session).show(&output, arguments)
}

private func runTicketCommand(_ session: Session, _ arguments: Arguments, _ output: inout ToolOutput) throws {
    let isQuery = ["info", "details", "raw", "query-xml", "constraints"].contains { arguments.has($0) }
    if isQuery { return try showTickets(session, arguments, &output) }
    let change = try TicketChange(arguments)
    let isForgotten = arguments.has("cleanup")
    guard !change.isEmpty || isForgotten || arguments.has("get-attr") else {
        throw CommandFailure.usage("Must supply a command")
    }
    guard let ticket = arguments.value("ticket") else { throw CommandFailure.usage("Must supply ticket ID with -t") }
    let state = try ticketStates(session).first { $0.id == ticket }
    if let name = arguments.value("get-attr") {
        guard let value = state?[name] ?? arguments.value("default") else {
            try ToolPrinter(session).show(&output, arguments, ending: .noSuchObject)
            throw ProgramExit(status: ExitCode.noSuchObject.rawValue)
        }
        output.begin(nil, XMLElement("tickets"))
        output.item(
            value,
            XMLElement("ticket", ["id": ticket], children: [XMLElement("attribute", ["name": name, "value": value])]))
    } else if isForgotten {
        try forget(ticket, state, session, isForced: arguments.has("force"))
        if state != nil { output.item("Cleaned up \(ticket)") }
    } else {
        if !arguments.has("force") { try change.requireForce(ticket) }
        guard let edit = change.edit(of: ticket, state, at: session.facilities.now()) else { return }
        _ = try session.connection().change([edit], expecting: nil)
    }
}

private func ticketStates(_ session: Session) throws(CommandFailure) -> [XMLElement] {
    try session.connection().query(xpath: "/cib/status/tickets/ticket_state")
}

// MARK: - Queries

private func showTickets(_ session: Session, _ arguments: Arguments, _ output: inout ToolOutput) throws {
    let wanted = arguments.value("ticket")
    func show(_ title: String, _ elements: [XMLElement]) throws(CommandFailure) {
        guard let first = elements.first else { throw CommandFailure.noSuchDevice }
        let shown = elements.count == 1 ? first : XMLElement("xpath-query", children: elements)
        output.verbatim("\(title) XML:\n\n" + shown.formatted())
    }
    output.begin(nil, XMLElement("tickets"))
    if arguments.has("constraints") {
        let constraints = try session.connection().query(xpath: "/cib/configuration/constraints//rsc_ticket")
            .filter { wanted == nil || $0["ticket"] == wanted }
        for constraint in constraints {
            output.add(
                XMLElement(
                    "ticket", ["id": constraint["ticket"]],
                    children: [XMLElement("constraints", children: [constraint])]))
        }
        output.end()
        let resources = constraints.compactMap { $0["rsc"] }.uniqued.map { XMLElement("resource", ["id": $0]) }
        output.add(XMLElement("resources", children: resources))
        return try show("Constraints", constraints)
    }
    let states = try ticketStates(session).filter { wanted == nil || $0.id == wanted }
    if arguments.has("query-xml") {
        for state in states { output.add(XMLElement("ticket").addingAttributes(of: state)) }
        guard wanted != nil else { return try show("State", session.connection().query(xpath: "/cib/status/tickets")) }
        return try show("State", states)
    }
    let tickets = try session.cluster.status(withDetails: true).tickets.filter { wanted == nil || $0.id == wanted }
    if let wanted, tickets.isEmpty { throw CommandFailure(.noSuchObject, "No such ticket '\(wanted)'") }
    for ticket in tickets {
        let state = states.first { $0.id == ticket.id }
        output.add(ticket.element(clock: .local).addingAttributes(of: state))
        if arguments.has("raw") {
            output.item(ticket.id)
            continue
        }
        var line = ticket.id + (ticket.isGranted ? "\tgranted " : "\trevoked ")
        line += ticket.isStandby ? "[standby]" : "         "
        let details = state?.attributes.filter { $0.name != "id" } ?? []
        if arguments.has("details"), !details.isEmpty {
            let table = details.map { (key: $0.name, value: $0.value) }
            line +=
                " (" + TableOrder.sorted(entries: table).map { "\($0)=\(detail($0, $1))" }.joined(separator: ", ") + ")"
        } else if let time = ticket.lastGranted {
            line += " last-granted='\(TimeText.local.local(time))'"
        }
        output.item(line)
    }
}

extension XMLElement {
    /// Returns this element with those attributes of `other` that it does not have yet.
    fileprivate func addingAttributes(of other: XMLElement?) -> XMLElement {
        var result = self
        for attribute in other?.attributes ?? [] where self[attribute.name] == nil {
            result[attribute.name] = attribute.value
        }
        return result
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
    func requireForce(_ ticket: String) throws(CommandFailure) {
        let granted = values.first { $0.key == "granted" }?.value
        if granted.flatMap({ Bool(flagText: $0) }) == true {
            throw .notAllowed(
                "This command cannot verify that '\(ticket)' is not granted to another site. To grant it anyway, use --force."
            )
        } else if granted != nil || deletions.contains("granted") {
            throw .unconfirmedLoss(of: ticket)
        }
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
        guard try session.cluster.status(withDetails: true).tickets.contains(where: { $0.id == ticket }) else {
            throw CommandFailure(.noSuchObject, "No such ticket '\(ticket)'")
        }
        if isGranted(state) { throw CommandFailure.unconfirmedLoss(of: ticket) }
    }
    // A ticket that is used in constraints but has never been granted has no state.
    guard state != nil else { return }
    let deletion = CIBOperation.delete(XMLElement("ticket_state", ["id": ticket]), in: .section(.status))
    _ = try session.connection().change([deletion], expecting: nil)
}

private func isGranted(_ state: XMLElement?) -> Bool { state?["granted"].flatMap { Bool(flagText: $0) } ?? false }

extension CommandFailure {
    fileprivate static func notAllowed(_ advice: String) -> CommandFailure {
        CommandFailure(.insufficientPrivileges, "Ticket modification not allowed", advice: advice)
    }

    fileprivate static func unconfirmedLoss(of ticket: String) -> CommandFailure {
        notAllowed(
            "Revoking '\(ticket)' triggers the loss-policy of dependent resources (see --constraints). "
                + "To stop them gracefully first, use --standby. To revoke it now, use --force.")
    }
}
