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
        let objects = orderedObjects(of: configuration).map { object -> (element: XMLElement, text: String) in
            let text = renderer.render(object)
            // The schema allows some constraints that the parser refuses, such as a set of one resource.
            let isReadable = object.section != "constraints" || StatementFile(text) { _ in }.failures.isEmpty
            return (object.element, isReadable ? text : "xml " + object.element.compact())
        }
        // A container that can be written only as XML includes the definitions of its members.
        var included: Set<String?> = []
        for (element, text) in objects where text.hasPrefix("xml ") {
            element.forEachDescendant { if isResource($0), $0.id != element.id { included.insert($0.id) } }
        }
        let statements = objects.filter { !isResource($0.element) || !included.contains($0.element.id) }.map(\.text)
        let heading = ConfigurationFile.beginning + " for \"crm configure apply\". Keep the last line."
        text = ([heading] + statements + [ConfigurationFile.end]).map { $0 + "\n" }.joined()
        interventions = settings.filter(\.isIntervention).map(\.text)
        passwords = objects.flatMap { element, _ in
            element.values(in: "instance_attributes").filter {
                ($0.name.hasSuffix("passwd") || $0.name.hasSuffix("password")) && $0.value != Secret.placeholder
            }.map { (element.nodeName, $0.name) }
        }
    }
}
