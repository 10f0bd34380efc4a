package import ClusterSession
internal import CommandLineSupport
internal import PacemakerTools
internal import Scheduler
internal import ToolReports

/// `site …`: what this cluster may run of the services that several sites share.
package let siteLevel = CommandLevel(
    "site", [], "Tickets: what this site may run",
    [
        Command(
            "ticket", "Grant a ticket, take it back, or show it",
            usage: ["grant|revoke|standby|activate|show|time|delete TICKET"],
            details: """
                Resources that a ticket constraint names run only where the ticket is granted. Nothing here knows what other sites have:
                grant a ticket only after it was revoked there, and then with --force.
                  site ticket show payment
                """,
            words: [.choice(["grant", "revoke", "standby", "activate", "show", "time", "delete"]), .anything],
            run: manageTicket)
    ])

private func manageTicket(_ session: Session, _ arguments: Arguments) throws {
    guard let verb = arguments.word(0), let id = arguments.word(1), arguments.words.count == 2 else {
        throw CommandFailure.usage(
            "site ticket: expected grant, revoke, standby, activate, show, time or delete, and a ticket")
    }
    switch verb {
    case "grant", "revoke", "standby", "activate", "delete":
        let change = verb == "delete" ? (option: "delete-attr", value: "granted") : (option: verb, value: "")
        let force = session.options.forces ? [(option: "force", value: "")] : []
        try crmTicketProgram.run(session, Arguments(words: [], values: [("ticket", id), change] + force))
    case "show", "time":
        guard let ticket = try session.status(withDetails: true).tickets.first(where: { $0.id == id }) else {
            throw CommandFailure.noSuchObject("nothing is known of the ticket \"\(id)\"")
        }
        guard verb == "time" else {
            return session.console.print("ticket \(id) is \(ticket.isGranted ? "granted" : "revoked")")
        }
        guard let time = ticket.lastGranted else {
            throw CommandFailure.noSuchObject("the ticket \"\(id)\" was never granted")
        }
        session.console.print("ticket \(id) last time granted on \(TimeText.local.local(time))")
    default: throw CommandFailure.usage("site ticket: unexpected word \"\(verb)\"")
    }
}
