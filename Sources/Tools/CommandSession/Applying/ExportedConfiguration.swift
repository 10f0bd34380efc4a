internal import Agents
package import CIB
internal import CRMSyntax
internal import XMLTree

/// A cluster's configuration as a file that `configure apply` accepts, and that changes nothing in this cluster.
package struct ExportedConfiguration {
    package let text: String
    /// The stops, moves and modes that are in effect, and that the text leaves out.
    package let interventions: [String]
    /// The parameters that look like passwords and are not kept as secrets.
    package let passwords: [(resource: String, name: String)]

    package init(_ document: CIBDocument) {
        let (rest, settings) = OperationalState.removed(from: document.configuration)
        var configuration = rest.withoutEmptySets
        // The IDs of nodes come from corosync.conf.
        configuration.withChild("nodes") { nodes in
            for index in nodes.children.indices { nodes.children[index]["id"] = nodes.children[index]["uname"] }
        }
        // Full agent names mean the same on a host without the agents.
        let renderer = ConfigurationText(of: configuration) { _ in false }
        let objects = orderedObjects(of: configuration)
        let statements = objects.map { renderer.render($0) }
        text = ([ExportHeading.text] + statements + [ConfigurationFile.end]).map { $0 + "\n" }.joined()
        interventions = settings.filter(\.isIntervention).map(\.text)
        passwords = objects.map(\.element).flatMap { element in
            element.values(in: "instance_attributes").filter {
                ($0.name.hasSuffix("passwd") || $0.name.hasSuffix("password")) && $0.value != Secret.placeholder
            }.map { (element.nodeName, $0.name) }
        }
    }
}
