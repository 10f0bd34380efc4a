internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

/// Finds unknown options and invalid values in cluster options, meta-attributes, operations and fence device
/// parameters. It also finds node attributes that look like a misspelled special attribute.
///
/// It does not need the whole CIB, so it can check a fragment before it is added.
struct OptionCheck {
    private(set) var problems: [CIBProblem] = []

    init(_ element: XMLElement) { visit(element, nil) }

    private mutating func visit(_ element: XMLElement, _ parent: XMLElement?) {
        switch element.name {
        case "status": return
        case "crm_config":
            checkOverriddenNames(element.children.filter { $0.child("rule") == nil }.flatMap(\.children), .cluster)
        case "cluster_property_set" where element.id?.hasPrefix(ReplicationRecord.prefix) == true: return
        case "cluster_property_set": check(element, .cluster, "cluster option")
        case "meta_attributes":
            switch parent?.name {
            case "op", "op_defaults": check(element, .operationMeta, "operation meta-attribute")
            case "alert", "recipient": check(element, .alertMeta, "alert meta-attribute")
            default:
                check(element, .resourceMeta, "resource meta-attribute")
                checkOverriddenNames(element.children, .resourceMeta)
                checkApplicationSettings(element, of: parent)
            }
        case "instance_attributes" where parent?.name == "node": checkNodeAttributes(element)
        case "instance_attributes" where parent?["class"] == "stonith":
            check(element, .fenceDevice, "fence device parameter") { $0.hasPrefix("pcmk_") }
            checkOverriddenNames(element.children, .fenceDevice)
            checkFenceAction(element)
        case "operations": checkOperations(element)
        default: break
        }
        for child in element.children { visit(child, element) }
    }

    private mutating func report(_ severity: CIBProblem.Severity, _ message: String, _ element: XMLElement) {
        problems.append(CIBProblem(severity, message, line: Int(element.line), elementID: element.id))
    }

    // MARK: - Attribute sets

    private mutating func check(
        _ set: XMLElement, _ table: OptionTable, _ what: String, where isOurs: (String) -> Bool = { _ in true }
    ) {
        for pair in set.children where pair.name == "nvpair" {
            guard let name = pair["name"], let value = pair["value"], isOurs(name) else { continue }
            guard let option = table[name] else {
                reportUnknown(name, value, pair, in: set, among: table.names, what)
                continue
            }
            // `default` and `#default` reset an option to its default value.
            guard !option.kind.accepts(value), !["default", "#default"].contains(value.lowercased()) else { continue }
            report(.error, "\(quotedSetting(name, value)): expected \(option.kind.description)", pair)
        }
    }

    /// Finds an option that has different values under its current name and under an old one.
    private mutating func checkOverriddenNames(_ pairs: [XMLElement], _ table: OptionTable) {
        let first = Dictionary(pairs.map { ($0["name"], $0) }, uniquingKeysWith: { first, _ in first })
        for pair in pairs {
            guard let name = pair["name"], let value = pair["value"], let option = table[name], option.name != name,
                let current = first[option.name]?["value"], current != value
            else { continue }
            report(
                .warning,
                "\(quotedSetting(name, value)) has no effect: it is the old name of \(option.name), which is set to \"\(Excerpt.of(current))\". "
                    + "Remove one of them", pair)
        }
    }

    private mutating func checkApplicationSettings(_ set: XMLElement, of owner: XMLElement?) {
        for pair in set.children {
            if ["health-rise", "health-fall"].contains(pair["name"]), let count = Int(pair["value"] ?? ""),
                !(1...100).contains(count)
            {
                report(.error, "\(pair["name"] ?? "")=\"\(count)\": expected a number from 1 to 100", pair)
            } else if pair["name"] == "health-timeout", Duration(timeText: pair["value"] ?? "") == .zero {
                report(.error, "health-timeout must be longer than 0", pair)
            } else if pair["name"] == "lease", let value = pair["value"], let length = Duration(timeText: value),
                case let limits = LeaseTerms.lengths, length != .zero, !limits.contains(length)
            {
                let range = "from \(limits.lowerBound.timeText) to \(limits.upperBound.timeText)"
                report(.error, "\(quotedSetting("lease", value)): expected a time \(range), or 0", pair)
            }
            guard let name = pair["name"], ["health-check", "required-files"].contains(name), let value = pair["value"]
            else { continue }
            let isMonitored = owner?.child("operations")?.children.contains {
                $0["name"] == "monitor" && Duration(intervalText: $0["interval"] ?? "0") != .zero
            }
            if !["primitive", "template"].contains(owner?.name) || owner?["class"] == "stonith" {
                report(.warning, "\(name) has no effect here: set it on the primitive of a service", pair)
            } else if name == "required-files" {
                guard let path = value.split(separator: " ").first(where: { !$0.hasPrefix("/") }) else { continue }
                report(.error, "required-files contains \"\(Excerpt.of(path))\": expected absolute paths", pair)
            } else if HealthCheck.Target(value) == nil {
                report(.error, "\(quotedSetting(name, value)): expected \(HealthCheck.Target.forms)", pair)
            } else if isMonitored != true, owner?["template"] == nil {
                report(
                    .warning,
                    "health-check runs only at the start of \(owner?.id ?? ""), which has no monitor. Add: op monitor interval=5s",
                    pair)
            }
        }
    }

    private mutating func checkFenceAction(_ set: XMLElement) {
        for pair in set.children where pair["name"] == "action" {
            guard let value = pair["value"], value != "off", value != "reboot" else { continue }
            report(
                .warning,
                "\(quotedSetting("action", value)) has no effect: the cluster chooses the action. Use pcmk_reboot_action or pcmk_off_action",
                pair)
        }
    }

    private mutating func reportUnknown(
        _ name: String, _ value: String, _ pair: XMLElement, in set: XMLElement, among known: [String], _ what: String
    ) {
        // Options from older versions are handled by the schema upgrade.
        switch LegacyOptions.fate(of: name, value: value) {
        case .dropped(let reason):
            report(.warning, "\(quotedSetting(name, value)) has no effect: \(reason)", pair)
            return
        case .renamed, .moved: return
        case nil: if ValueUpgradeTo4.renamedOptions[name] != nil { return }
        }
        let near = nearest(to: name, among: known)
        // Some agents store their own data among the cluster options, with names like `hana_ha1_glob_srmode`.
        if near.isEmpty, name.contains("_"), set.name == "cluster_property_set" { return }
        let hint = near.isEmpty ? "" : ". Did you mean \(near.joined(separator: " or "))?"
        report(.warning, "\(quotedSetting(name, value)) has no effect: there is no such \(what)\(hint)", pair)
    }

    /// Checks node attributes. Any name is allowed, so only names that are close to a special attribute are reported.
    private mutating func checkNodeAttributes(_ set: XMLElement) {
        for pair in set.children where pair.name == "nvpair" {
            guard let name = pair["name"], let value = pair["value"] else { continue }
            if let option = OptionTable.node[name] {
                guard !option.kind.accepts(value) else { continue }
                report(.error, "\(quotedSetting(name, value)): expected \(option.kind.description)", pair)
            } else if name.utf8.count > 5,
                let near = OptionTable.node.names.first(where: { editDistance(name, $0, upTo: 2) != nil })
            {
                report(
                    .warning,
                    "node attribute \(quotedSetting(name, value)) has no special meaning to the cluster. Did you mean \(near)?",
                    pair
                )
            }
        }
    }

    // MARK: - Operations

    private struct OperationKey: Hashable {
        var name: String
        var interval: Duration
    }

    private mutating func checkOperations(_ operations: XMLElement) {
        var seen: Set<OperationKey> = []
        for operation in operations.children where operation.name == "op" {
            for name in ["interval", "timeout", "start-delay"] {
                guard let value = operation[name], let option = OptionTable.operationMeta[name],
                    !option.kind.accepts(value)
                else { continue }
                let effect = name == "interval" ? ", so it would never recur" : ""
                report(
                    .error,
                    "\(operation.title) has \(quotedSetting(name, value))\(effect): expected \(option.kind.description)",
                    operation)
            }
            guard let interval = Duration(intervalText: operation["interval"] ?? "0") else { continue }
            if !seen.insert(OperationKey(name: operation["name"] ?? "", interval: interval)).inserted {
                report(
                    .error, "\(operation.title) has the same name and interval as another operation of the resource",
                    operation)
            }
        }
    }
}
