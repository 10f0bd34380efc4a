internal import CommandSession
internal import PacemakerTools
internal import Scheduler
internal import ToolSupport

/// `site …`: manages the tickets that decide which site runs shared resources.
let siteLevel = CommandLevel(
    "site", [], "Manage tickets for multi-site clusters",
    [
        Command(
            "ticket", "Grant, revoke or show a ticket",
            usage: ["grant|revoke|standby|activate|show|time|delete TICKET"],
            details: """
                Resources with a ticket constraint run only at the site where the ticket is granted. This command cannot
                check other sites, so make sure that no other site holds the ticket before granting it with --force.
                  site ticket show payment
                """,
            words: [.choice(["grant", "revoke", "standby", "activate", "show", "time", "delete"]), .anything],
            run: manageTicket)
    ])

private func manageTicket(_ session: Session, _ arguments: Arguments) throws {
    guard let verb = arguments.word(0), let id = arguments.word(1), arguments.words.count == 2 else {
        throw CommandFailure.usage(
            "site ticket: expected {grant|revoke|standby|activate|show|time|delete} TICKET")
    }
    switch verb {
    case "grant", "revoke", "standby", "activate", "delete":
        let change = verb == "delete" ? (option: "delete-attr", value: "granted") : (option: verb, value: "")
        let force = session.options.forces ? [(option: "force", value: "")] : []
        try crmTicketProgram.run(session, Arguments(words: [], values: [("ticket", id), change] + force))
    case "show", "time":
        guard let ticket = try session.cluster.status(withDetails: true).tickets.first(where: { $0.id == id }) else {
            throw CommandFailure.noSuchObject("ticket \"\(id)\" does not exist")
        }
        guard verb == "time" else {
            return session.console.print("ticket \(id) is \(ticket.isGranted ? "granted" : "revoked")")
        }
        guard let time = ticket.lastGranted else {
            throw CommandFailure.noSuchObject("ticket \"\(id)\" has never been granted")
        }
        session.console.print("ticket \(id) last time granted on \(TimeText.local.local(time))")
    default: throw CommandFailure.usage("site ticket: unknown subcommand \"\(verb)\"")
    }
}
