import Basics
import CIBReading
import Incidents
import XMLTree

/// An alert agent with one recipient. An `alert` in the configuration yields one subscription for each `recipient`.
struct AlertSubscription: Sendable, Equatable {
    /// The id of the `alert`.
    var alert: String
    var path: String
    /// The `value` of the alert's `recipient`; empty if the alert has none.
    var recipient = ""
    var selection = AlertSelection()
    var timeout: Duration
    /// The strftime(3) format of `CRM_alert_timestamp`. If it is empty, that variable is not set.
    var timestampFormat: String
    /// The instance attributes, which the agent receives as environment variables.
    var parameters: [String: String] = [:]

    /// Whether `Notifications` serves it, rather than an agent.
    var isNotification: Bool { path == NoticeRecipient.path }

    /// Returns the alert subscriptions of a configuration, in reverse order of definition, which is the order in which
    /// Pacemaker calls them.
    ///
    /// - Source: Pacemaker Explained, "Alerts"; behavior of Pacemaker 2.1.5, and of 2.1.6 for `enabled`.
    static func all(in reader: ConfigurationReader) -> [AlertSubscription] {
        var subscriptions: [AlertSubscription] = []
        for alert in reader.configuration.child("alerts")?.children("alert") ?? [] {
            let meta = reader.values(of: alert, in: "meta_attributes")
            let parameters = reader.values(of: alert, in: "instance_attributes")
            guard let path = alert["path"], isEnabled(meta) else { continue }
            let recipients = alert.children("recipient")
            for recipient in recipients.isEmpty ? [XMLElement("recipient")] : recipients {
                let ownMeta = reader.values(of: recipient, in: "meta_attributes")
                let own = reader.values(of: recipient, in: "instance_attributes")
                let options = meta.merging(ownMeta) { $1 }
                guard isEnabled(options) else { continue }
                subscriptions.append(
                    AlertSubscription(
                        alert: alert.id ?? "", path: path, recipient: recipient["value"] ?? "",
                        selection: AlertSelection(alert.child("select")), timeout: timeout(options),
                        timestampFormat: OptionTable.alertMeta.value("timestamp-format", in: options) ?? "",
                        parameters: parameters.merging(own) { $1 }))
            }
        }
        return subscriptions.reversed()
    }

    private static func isEnabled(_ options: [String: String]) -> Bool {
        OptionTable.alertMeta.value("enabled", in: options).flatMap { Bool(flagText: $0) } ?? true
    }

    private static func timeout(_ options: [String: String]) -> Duration {
        let text = OptionTable.alertMeta.value("timeout", in: options)
        guard let timeout = text.flatMap({ Duration(timeText: $0) }), timeout > .zero else { return .seconds(30) }
        return timeout
    }
}

/// The events that an alert agent receives, from the `select` element of its `alert`.
struct AlertSelection: Sendable, Equatable {
    var includesNodes = true
    var includesFencing = true
    var includesResources = true
    /// The selected node attributes. An empty set selects all of them, and `nil` selects none.
    var attributes: Set<String>?

    /// Creates the default selection: everything except node attributes.
    init() {}

    /// Creates the selection that an alert's `select` element specifies. A missing or empty element gives the default
    /// selection.
    init(_ select: XMLElement?) {
        guard let select, !select.children.isEmpty else { return }
        includesNodes = select.child("select_nodes") != nil
        includesFencing = select.child("select_fencing") != nil
        includesResources = select.child("select_resources") != nil
        attributes = select.child("select_attributes").map { Set($0.children.compactMap { $0["name"] }) }
    }

    func includes(_ event: AlertEvent) -> Bool {
        switch event {
        case .membership: includesNodes
        case .fencing: includesFencing
        case .operation: includesResources
        case .attribute(let name, _, _): attributes.map { $0.isEmpty || $0.contains(name) } ?? false
        }
    }
}
