internal import Basics
internal import XMLTree

/// A setting that the schema allows but Lockstep does not support.
///
/// It is stored unchanged so that existing configurations can be imported, but it is reported on every load, by every
/// check and in each node's log. Everything else in the schema is implemented, and `SchemaCoverageTests` looks for
/// settings that are neither implemented nor reported.
struct UnsupportedSetting: Sendable {
    /// The names of the elements in which the setting can appear.
    var elements = ["nvpair"]
    /// The name of the unsupported attribute or child element, or `nil` if the whole element is unsupported.
    var aspect: String?
    /// The end of the warning, which explains why the setting has no effect or what to use instead.
    var effect: String
    /// Returns whether `element` contains this setting. `parent` and `owner` are its parent and grandparent, or `nil`
    /// if unknown.
    var matches: @Sendable (_ element: XMLElement, _ parent: XMLElement?, _ owner: XMLElement?) -> Bool

    static let all: [UnsupportedSetting] =
        [
            // Settings that an administrator might rely on for safety.
            option(
                ["fencing-watchdog-timeout", "stonith-watchdog-timeout"], unless: ["0", "0s"],
                unlessOn: "have-watchdog",
                instead:
                    "without watchdog_fencing in corosync.conf, an unclean node is NOT assumed to be fenced after this timeout"
            ),

            // Features that Pacemaker 3 has also dropped.
            resource("nagios", instead: "this resource class is no longer supported"),
            resource("upstart", instead: "this resource class is no longer supported"),
            UnsupportedSetting(
                elements: ["bundle"], aspect: "rkt",
                effect: "rkt containers are no longer supported, so the bundle will never run"
            ) {
                bundle, _, _ in bundle.child("rkt") != nil
            },
            option(
                ["remove-after-stop"], unless: ["false", "no", "off", "n", "0"],
                instead: "the history of a stopped resource is always kept"),
            UnsupportedSetting(effect: "only an ordering constraint with kind=Mandatory restarts dependent resources") {
                pair, parent, _ in
                let isSaid = parent?.name == "meta_attributes" && pair["name"] == "restart-type"
                return isSaid && pair["value"]?.lowercased() == "restart"
            },
            attribute("moon", of: "date_spec", instead: "the date specification matches in every moon phase"),
            attribute("remote-clear-port", instead: "remote CIB access is not supported; use ssh instead"),
            attribute("remote-tls-port", instead: "remote CIB access is not supported; use ssh instead"),
            option(
                ["election-timeout", "join-integration-timeout", "join-finalization-timeout"],
                instead: "Lockstep chooses the DC without an election"),
            option(["cluster-ipc-limit"], instead: "the limit for slow IPC clients is not configurable"),
        ] + misplaced + ignoredDateFields

    /// The unsupported settings, indexed by element name. Lookups must be fast, because every node checks every element
    /// of each changed section.
    private static let byElement = Dictionary(
        all.flatMap { part in part.elements.map { ($0, [part]) } }, uniquingKeysWith: +)

    /// Settings that the schema allows in places where they are never read.
    private static let misplaced: [UnsupportedSetting] = [
        UnsupportedSetting(effect: "it must be set as an attribute of the op element itself") { pair, set, owner in
            isMeta(of: ["op", "op_defaults"], set, owner) && ["enabled", "interval", "role"].contains(pair["name"])
        },
        UnsupportedSetting(effect: "it must be set as a meta-attribute of the resource") { pair, set, owner in
            // Before pacemaker-3.0, start and promote operations could have their own `requires`.
            isMeta(of: ["op", "op_defaults"], set, owner) && pair["name"] == "requires"
                && !["start", "promote"].contains(owner?["name"])
        },
        UnsupportedSetting(effect: "it applies only to remote nodes; cluster nodes are always probed") {
            pair, _, owner in
            let isMember = owner?.name == "node" && owner?["type"] != "remote"
            return isMember && pair["name"] == "resource-discovery-enabled"
                && Bool(flagText: pair["value"] ?? "") == false
        },
        UnsupportedSetting(effect: "it must be set on a clone or bundle") { pair, set, owner in
            isMeta(of: ["primitive", "group"], set, owner) && pair["name"] == "spread-over"
        },
        UnsupportedSetting(elements: ["fencing-level"], effect: "fencing levels must be numbered from 1 to 9") {
            level, _, _ in
            !(1...9).contains(Int(level["index"] ?? "") ?? 1)
        },
    ]

    /// Date fields that the schema allows but Pacemaker has never read.
    private static let ignoredDateFields: [UnsupportedSetting] = {
        let units = "a duration can only use years, months, weeks, days, hours, minutes and seconds"
        return [attribute("yearsdays", of: "date_spec", instead: "use yeardays for the day of the year")]
            + ["monthdays", "weekdays", "yearsdays", "weekyears", "moon"].map {
                attribute($0, of: "duration", instead: units)
            }
    }()

    /// Returns the warning for an element that contains this setting.
    func message(_ element: XMLElement) -> String {
        let name = element["name"].flatMap { name in element["value"].map { quotedSetting(name, $0) } } ?? element.title
        return "\(aspect.map { $0 + " in " } ?? "")\(name) has no effect: \(effect)"
    }

    /// Returns a warning for each unsupported setting in an element and its descendants.
    static func problems(in element: XMLElement) -> [CIBProblem] {
        var problems: [CIBProblem] = []
        collect(from: element, in: nil, of: nil, into: &problems)
        return problems
    }

    private static func collect(
        from element: XMLElement, in parent: XMLElement?, of owner: XMLElement?, into problems: inout [CIBProblem]
    ) {
        if element.name == "status" { return }
        for part in byElement[element.name] ?? [] where part.matches(element, parent, owner) {
            problems.append(
                CIBProblem(.warning, part.message(element), line: Int(element.line), elementID: element.id))
        }
        for child in element.children { collect(from: child, in: element, of: parent, into: &problems) }
    }
}

// MARK: - Matchers

extension UnsupportedSetting {
    private static func isMeta(of owners: [String], _ set: XMLElement?, _ owner: XMLElement?) -> Bool {
        set?.name == "meta_attributes" && owner.map { owners.contains($0.name) } ?? false
    }

    /// Describes an unsupported cluster option.
    ///
    /// - Parameters:
    ///   - names: The names under which the option can be set.
    ///   - exceptions: Values that cause no warning.
    ///   - other: A Boolean option. If it is true in the same attribute set, there is no warning.
    ///   - effect: The end of the warning, which explains the consequence or what to use instead.
    private static func option(
        _ names: [String], unless exceptions: [String] = [], unlessOn other: String? = nil, instead effect: String
    ) -> UnsupportedSetting {
        UnsupportedSetting(effect: effect) { pair, parent, _ in
            guard parent?.name == "cluster_property_set",
                names.contains(pair["name"] ?? ""), let value = pair["value"]?.lowercased()
            else { return false }
            let condition = other.flatMap { name in parent?.children.first { $0["name"] == name }?["value"] }
            return condition.flatMap { Bool(flagText: $0) } != true && !exceptions.contains(value)
        }
    }

    /// Describes an unsupported resource class. It matches every resource or template of the class `standard`.
    private static func resource(_ standard: String, instead effect: String) -> UnsupportedSetting {
        UnsupportedSetting(elements: ["primitive", "template"], effect: effect) { element, _, _ in
            element["class"]?.lowercased() == standard
        }
    }

    /// Describes an unsupported XML attribute. It matches the attribute `name` on elements named `owner`.
    private static func attribute(
        _ name: String, of owner: String = "cib", instead effect: String
    ) -> UnsupportedSetting {
        UnsupportedSetting(elements: [owner], aspect: name, effect: effect) { element, _, _ in element[name] != nil }
    }
}
