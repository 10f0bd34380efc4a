internal import Agents
package import Basics
internal import CommandSession
package import ToolSupport
package import XMLTree

/// Returns a daemon's options as agent metadata, given its current or pre-2.0 name. Returns `nil` for other names.
func daemonMetadata(_ name: String) -> AgentMetadata? {
    let daemon = daemonOptions.first { $0.tool.rawValue == name || $0.formerName == name }
    return daemon.flatMap { try? AgentMetadata(parsing: $0.document.compact()) }
}

package struct DaemonOptions: Sendable {
    package var tool: CompatibleTool
    var formerName: String
    package var subject: String
    package var options: @Sendable () -> [ConfigurationOption]

    package var document: XMLElement {
        optionDocument(
            name: tool.rawValue, title: "Options of " + subject, options(),
            legacyNames: tool == .pacemakerFenced ? .omitted : .listed)
    }
}

package let daemonOptions = [
    DaemonOptions(tool: .pacemakerBased, formerName: "cib", subject: "the CIB manager") { OptionTable.storeOptions },
    DaemonOptions(tool: .pacemakerControld, formerName: "crmd", subject: "the controller") {
        OptionTable.controllerOptions
    },
    DaemonOptions(tool: .pacemakerSchedulerd, formerName: "pengine", subject: "the scheduler") {
        OptionTable.schedulerOptions
    },
    DaemonOptions(tool: .pacemakerFenced, formerName: "stonithd", subject: "all fence devices") {
        OptionTable.fenceDevice.options
    },
]

/// The option lists that Pacemaker's tools can print since version 2.1.8, as in `--list-options=cluster`. Management
/// front ends request them.
package enum OptionList: String, CaseIterable {
    case cluster
    case primitive
    case fencing

    /// The option lists that `crm_attribute` can print. `ofResources` holds those of `crm_resource`.
    package static let ofAttributes: [OptionList] = [.cluster]
    package static let ofResources: [OptionList] = [.primitive, .fencing]

    private func document(_ api: APIVersion) -> XMLElement {
        switch self {
        case .cluster:
            optionDocument(
                name: "cluster-options", title: "Cluster options", OptionTable.cluster.options,
                legacyNames: api.deprecatesLegacyOptions ? .deprecated : .listed)
        case .primitive:
            optionDocument(
                name: "primitive-meta", title: "Resource meta-attributes", OptionTable.resourceMeta.options,
                legacyNames: .omitted)
        case .fencing:
            optionDocument(
                name: "fence-attributes", title: "Options common to all fence devices", OptionTable.fenceDevice.options,
                legacyNames: .omitted)
        }
    }

    /// Handles `--list-options` by adding the requested option list to `output`.
    ///
    /// - Parameter known: The option lists that the calling tool supports.
    /// - Returns: `false` if `--list-options` was not given.
    package static func answer(
        _ known: [OptionList], _ arguments: Arguments, _ output: inout ToolOutput
    ) throws(CommandFailure) -> Bool {
        guard let name = arguments.value("list-options") else { return false }
        guard let list = known.first(where: { $0.rawValue == name }) else {
            throw .usage("--list-options=\(name): expected \(known.map(\.rawValue).joined(separator: " or "))")
        }
        var document = list.document(output.api)
        document.withChild("parameters") { parameters in
            for index in parameters.children.indices {
                let isSetByCluster =
                    parameters.children[index]["name"].map(ClusterOwnedSettings.options.contains) ?? false
                parameters.children[index]["advanced"] = "0"
                parameters.children[index]["generated"] = isSetByCluster ? "1" : "0"
            }
        }
        output.add(document)
        for parameter in document.child("parameters")?.children ?? [] {
            output.verbatim("  * \(parameter["name"] ?? ""): \(parameter.child("longdesc")?.text ?? "")\n")
        }
        return true
    }
}

/// How an option list shows legacy names, such as `stonith-enabled`. pcs can set only the names that are listed.
private enum LegacyNames {
    case omitted
    case listed
    /// Listed with a reference to the current name. crmsh uses this to find an option under either name, but it also
    /// warns about the legacy one. That suits only distributions whose own Pacemaker has the current names.
    case deprecated
}

private func optionDocument(
    name: String, title: String, _ options: [ConfigurationOption], legacyNames: LegacyNames
) -> XMLElement {
    XMLElement(
        "resource-agent", ["name": name, "version": compatiblePacemakerVersion],
        children: [
            XMLElement("version", text: "1.1"), XMLElement("longdesc", ["lang": "en"], text: title),
            XMLElement("shortdesc", ["lang": "en"], text: title),
            XMLElement(
                "parameters",
                children: options.flatMap { option in
                    (legacyNames == .omitted ? [option.name] : option.names).map { name in
                        parameter(option, name: name, isDeprecated: legacyNames == .deprecated && name != option.name)
                    }
                }),
        ])
}

private func parameter(_ option: ConfigurationOption, name: String, isDeprecated: Bool) -> XMLElement {
    var content = XMLElement("content", ["type": option.kind.documentType, "default": option.defaultValue])
    var explanation = option.purpose
    if case .choice(let words) = option.kind {
        content.children = words.map { XMLElement("option", ["value": $0]) }
        explanation += "  Allowed values: " + words.joined(separator: ", ")
    }
    let replacement = XMLElement("replaced-with", ["name": option.name])
    let deprecation = isDeprecated ? [XMLElement("deprecated", children: [replacement])] : []
    return XMLElement(
        "parameter", ["name": name],
        children: deprecation + [
            XMLElement("longdesc", ["lang": "en"], text: explanation),
            XMLElement("shortdesc", ["lang": "en"], text: option.purpose), content,
        ])
}

extension ConfigurationOption.Kind {
    fileprivate var documentType: String {
        switch self {
        case .flag: "boolean"
        case .interval, .timeout: "time"
        case .number, .score: "integer"
        case .choice: "select"
        case .text: "string"
        }
    }
}
