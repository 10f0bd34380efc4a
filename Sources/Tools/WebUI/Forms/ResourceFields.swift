internal import Agents
internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// Derives the fields for a resource's parameters, operations and options from its agent's metadata and the option
/// tables.
struct ResourceFields {
    /// Optional parameters that most users need, and that are therefore shown at once.
    private static let commonParameters: Set = [
        "cidr_netmask", "configfile", "config", "datadir", "pgdata", "ip", "username", "password", "pcmk_host_list",
    ]
    private static let commonOptions: KeyValuePairs = [
        "target-role": "The state in which the cluster keeps the resource",
        "resource-stickiness": "How strongly the resource prefers to stay where it is running",
        "migration-threshold": "The number of failures after which the resource moves to another node",
        "failure-timeout": "The time after which failures are cleared",
        "priority": "Resources with a higher priority keep running if not all can",
        "is-managed": "Whether the cluster may start and stop the resource",
        "maintenance": "Whether the cluster neither manages nor monitors the resource",
    ]
    private static let cloneOptions: KeyValuePairs = [
        "promotable": "Whether instances have a promoted and an unpromoted role",
        "clone-max": "The number of instances. The default is one for each node",
        "promoted-max": "The number of promoted instances",
        "interleave": "Whether an instance waits only for instances of other clones on its own node",
        "notify": "Whether the agent is notified when other instances start or stop",
    ]

    private let element: XMLElement
    private let agent: AgentReference?
    private let metadata: AgentMetadata?
    private let mask: SecretMask

    init(_ element: XMLElement, _ session: Session) throws {
        self.element = element
        agent = try session.editor.draft().agent(of: element)
        metadata = agent.flatMap(session.agents.metadata)
        mask = SecretMask(names: Set(metadata?.parameters.filter(\.isPrivate).map(\.name) ?? []))
    }

    /// The sections, beginning with the most important one.
    var sections: [FormSection] {
        guard element.name == "primitive" else { return [FormSection(title: "Options", fields: options)] }
        let all = parameters
        func isCommon(_ field: FormField) -> Bool {
            all.count <= 4 || field.isRequired || !field.value.isEmpty || Self.commonParameters.contains(field.label)
        }
        return [
            FormSection(title: "Parameters", fields: all.filter(isCommon)),
            FormSection(title: "More parameters", fields: all.filter { !isCommon($0) }, isCollapsed: true),
            FormSection(title: "Operations", fields: operations, isCollapsed: true),
            FormSection(title: "Options", fields: options, isCollapsed: options.allSatisfy(\.value.isEmpty)),
        ]
    }

    private var parameters: [FormField] {
        let isFence = agent?.standard == .stonith
        let required = metadata?.requiredParameters(isFence: isFence).map(\.name) ?? []
        let common = isFence ? OptionTable.fenceDevice.options.map(\.name) : []
        let described = metadata?.parameters.filter { !$0.isDeprecated }.map(\.name) ?? []
        return (described + common + element.values(in: "instance_attributes").map(\.name)).uniqued.map { name in
            var field = pair(
                name, in: "instance_attributes", prefix: "params", isFence ? OptionTable.fenceDevice[name] : nil)
            guard let parameter = metadata?.parameter(name) else { return field }
            (field.format, field.isRequired) = (format(of: parameter), required.contains(name))
            (field.help, field.longHelp) = (parameter.shortDescription, parameter.longDescription)
            field.defaultValue = field.isSecret ? nil : parameter.defaultValue
            return field
        }
    }

    private func format(of parameter: AgentMetadata.Parameter) -> FormField.Format {
        // Metadata has no type for addresses.
        if ["IPaddr", "IPaddr2", "VirtualIP"].contains(agent?.type) {
            if parameter.name == "ip" { return .address }
            if parameter.name == "cidr_netmask" { return .netmask }
        }
        let kind: ConfigurationOption.Kind =
            parameter.type == "boolean" ? .flag : parameter.type == "integer" ? .number : .text
        // A declared type is wrong if the agent's own default does not match it.
        let example = parameter.defaultValue ?? ""
        return .option(example.isEmpty || kind.accepts(example) ? kind : .text)
    }

    private var options: [FormField] {
        let offered =
            (["clone", "master"].contains(element.name) ? Array(Self.cloneOptions) : []) + Array(Self.commonOptions)
        return (offered.map(\.key) + element.values(in: "meta_attributes").map(\.name)).uniqued.map { name in
            var field = pair(name, in: "meta_attributes", prefix: "meta", OptionTable.resourceMeta[name])
            field.help = offered.first { $0.key == name }?.value ?? ""
            // The parent resource and `rsc_defaults` take precedence over the table's default.
            field.defaultValue = nil
            return field
        }
    }

    private func pair(_ name: String, in set: String, prefix: String, _ option: ConfigurationOption?) -> FormField {
        let values = element.values(in: set).filter { $0.name == name }.map(\.value)
        var field = FormField(
            name: "\(prefix).\(name)", label: name, storage: .pair(set: set, name: name),
            format: .option(option?.kind ?? .text),
            value: values.first ?? "", defaultValue: option?.defaultValue, help: option?.purpose ?? "")
        field.isSecret = mask.hides(name, field.value)
        let isIndirect = element.children(set).contains { set in
            set.children("nvpair").contains {
                ($0["name"] ?? "") == name && ($0["id-ref"] != nil || set.child("rule") != nil)
            }
        }
        if field.value == Secret.placeholder {
            field.readOnlyReason =
                "Stored outside the CIB. To change it, run: crm resource secret \(element.id ?? "") set \(name)"
        } else if isIndirect || values.count > 1 {
            field.readOnlyReason =
                "Set by a rule, by reference or more than once. To change it, run: crm configure edit \(element.id ?? "")"
        }
        return field
    }

    private var operations: [FormField] {
        guard element.child("operations")?["id-ref"] == nil else { return [] }
        let existing = element.child("operations")?.children ?? []
        let missing = ["monitor", "start", "stop"].filter { name in !existing.contains { $0["name"] == name } }
        var fields: [FormField] = []
        for (index, operation) in (existing + missing.map { XMLElement("op", ["name": $0]) }).enumerated() {
            guard let name = operation["name"] else { continue }
            let earlier = existing.prefix(index).count { $0["name"] == name }
            let place = index < existing.count ? index : nil
            for attribute in name == "monitor" ? ["interval", "timeout"] : ["timeout"] {
                fields.append(
                    FormField(
                        name: "op.\(name)\(earlier > 0 ? ".\(earlier)" : "").\(attribute)",
                        label: "\(name) \(attribute)" + (operation["role"].map { " (\($0))" } ?? ""),
                        storage: .operation(name, index: place, attribute: attribute),
                        format: .option(OptionTable.operationMeta[attribute]?.kind ?? .text),
                        isRequired: attribute == "interval" && place != nil, value: operation[attribute] ?? ""))
            }
        }
        return fields
    }
}
