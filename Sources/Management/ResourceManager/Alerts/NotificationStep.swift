import Basics
import Incidents

/// What the members tell each other so that exactly one of them delivers each message about an incident.
///
/// A step names a message but does not contain it: each member writes the text from what it has seen itself.
enum NotificationStep: Sendable, Equatable {
    case proposed(IncidentReport, id: String)
    /// The sender wants to deliver a message to the recipient with this key.
    case claimed(id: String, recipient: String)
    case finished(id: String, recipient: String, isDelivered: Bool)

    func write(to writer: inout ByteWriter) {
        let (kind, texts): (UInt8, [String]) =
            switch self {
            case .proposed(let report, let id): (1, [id, report.subject, report.state.rawValue, report.incident ?? ""])
            case .claimed(let id, let recipient): (2, [id, recipient])
            case .finished(let id, let recipient, let isDelivered): (isDelivered ? 3 : 4, [id, recipient])
            }
        writer.write(kind)
        for text in texts { writer.write(text) }
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let (kind, id, name) = (try reader.read(UInt8.self), try reader.readText(), try reader.readText())
        switch kind {
        case 1:
            guard let state = IncidentState(rawValue: try reader.readText()) else {
                throw reader.failure("unknown state of an incident")
            }
            let incident = try reader.readText()
            let report = IncidentReport(subject: name, state: state, incident: incident.isEmpty ? nil : incident)
            self = .proposed(report, id: id)
        case 2: self = .claimed(id: id, recipient: name)
        case 3, 4: self = .finished(id: id, recipient: name, isDelivered: kind == 3)
        default: throw reader.failure("unknown step of a notification \(kind)")
        }
    }
}
