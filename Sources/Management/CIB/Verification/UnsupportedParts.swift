internal import ClusterTypes
internal import XMLTree

/// Something that a configuration may hold, and that means nothing here.
///
/// It is stored as it is, so that a configuration can be brought along, and named whenever it is: on every load, by every check,
/// and in the log of each node. All else that the language has is carried out: `NothingSilentTests` looks for what is neither.
struct UnsupportedPart: Sendable {
    /// The names of the elements that can be it.
    var elements = ["nvpair"]
    /// What of the element is meant, when it is not all of it.
    var aspect: String?
    /// What happens instead.
    var effect: String
    /// Whether an element is that part; the others are what it is in, and what that is in, where they are known.
    var matches: @Sendable (_ element: XMLElement, _ parent: XMLElement?, _ owner: XMLElement?) -> Bool

    static let all: [UnsupportedPart] =
        [
            // What somebody may rely on for safety.
            option(
                ["fencing-watchdog-timeout", "stonith-watchdog-timeout"], unless: ["0", "0s"],
                unlessOn: "have-watchdog",
                instead: "without watchdog_fencing in corosync.conf a lost node is NOT taken to be off after that time"),

            // What Pacemaker 3 has dropped, too.
            resource("nagios", instead: "there is no such class of agents any more"),
            resource("upstart", instead: "there is no such class of agents any more"),
            UnsupportedPart(
                elements: ["bundle"], aspect: "rkt",
                effect: "there are no such containers any more, and the bundle never runs"
            ) {
                bundle, _, _ in bundle.child("rkt") != nil
            },
            option(
                ["remove-after-stop"], unless: ["false", "no", "off", "n", "0"],
                instead: "nodes remember the last result of what they stopped"),
            UnsupportedPart(effect: "only an order of kind Mandatory restarts what comes after") { pair, parent, _ in
                let isSaid = parent?.name == "meta_attributes" && pair["name"] == "restart-type"
                return isSaid && pair["value"]?.lowercased() == "restart"
            },
            attribute("moon", of: "date_spec", instead: "it holds in every phase of the moon"),
            attribute("remote-clear-port", instead: "nothing listens there: ask through ssh"),
            attribute("remote-tls-port", instead: "nothing listens there: ask through ssh"),
            option(
                ["election-timeout", "join-integration-timeout", "join-finalization-timeout"],
                instead: "there are no elections that could take too long"),
            option(["cluster-ipc-limit"], instead: "the limit for slow clients is fixed"),
        ] + misplaced + unreadDates

    /// Every node asks at every change, of every element of a section that changed.
    private static let byElement = Dictionary(
        all.flatMap { part in part.elements.map { ($0, [part]) } }, uniquingKeysWith: +)

    /// What the language allows in places where no cluster has ever heeded it.
    private static let misplaced: [UnsupportedPart] = [
        UnsupportedPart(effect: "it counts as an attribute of the op itself only") { pair, set, owner in
            isMeta(of: ["op", "op_defaults"], set, owner) && ["enabled", "interval", "role"].contains(pair["name"])
        },
        UnsupportedPart(effect: "it is a meta-attribute of the resource") { pair, set, owner in
            // Before pacemaker-3.0, starts and promotions could require something themselves.
            isMeta(of: ["op", "op_defaults"], set, owner) && pair["name"] == "requires"
                && !["start", "promote"].contains(owner?["name"])
        },
        UnsupportedPart(effect: "members are always asked what runs there, unlike remote nodes") { pair, _, owner in
            let isMember = owner?.name == "node" && owner?["type"] != "remote"
            return isMember && pair["name"] == "resource-discovery-enabled"
                && Bool(flagText: pair["value"] ?? "") == false
        },
        UnsupportedPart(elements: ["fencing-level"], effect: "the levels of a node have the numbers 1 to 9") {
            level, _, _ in
            !(1...9).contains(Int(level["index"] ?? "") ?? 1)
        },
    ]

    /// What the language allows of dates, and no cluster has ever read.
    private static let unreadDates: [UnsupportedPart] = {
        let units = "a duration has years, months, weeks, days, hours, minutes and seconds"
        return [attribute("yearsdays", of: "date_spec", instead: "days of the year are yeardays")]
            + ["monthdays", "weekdays", "yearsdays", "weekyears", "moon"].map {
                attribute($0, of: "duration", instead: units)
            }
    }()

    /// What is said of a part.
    func message(_ element: XMLElement) -> String {
        let name = element["name"].flatMap { name in element["value"].map { "\(name)=\"\($0)\"" } } ?? element.title
        return "\(aspect.map { $0 + " of " } ?? "")\(name) has no effect: \(effect)"
    }

    /// Names the parts that an element is or holds.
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

// MARK: - How a part is recognised

extension UnsupportedPart {
    private static func isMeta(of owners: [String], _ set: XMLElement?, _ owner: XMLElement?) -> Bool {
        set?.name == "meta_attributes" && owner.map { owners.contains($0.name) } ?? false
    }

    /// A cluster option, by any of its names, unless it has one of these values, or another option is on.
    private static func option(
        _ names: [String], unless exceptions: [String] = [], unlessOn other: String? = nil, instead effect: String
    ) -> UnsupportedPart {
        UnsupportedPart(effect: effect) { pair, parent, _ in
            guard parent?.name == "cluster_property_set",
                names.contains(pair["name"] ?? ""), let value = pair["value"]?.lowercased()
            else { return false }
            let condition = other.flatMap { name in parent?.children.first { $0["name"] == name }?["value"] }
            return condition.flatMap { Bool(flagText: $0) } != true && !exceptions.contains(value)
        }
    }

    /// A resource, or a template of some, with an agent of that class.
    private static func resource(_ standard: String, instead effect: String) -> UnsupportedPart {
        UnsupportedPart(elements: ["primitive", "template"], effect: effect) { element, _, _ in
            element["class"]?.lowercased() == standard
        }
    }

    /// An attribute of an element; by default of the document itself.
    private static func attribute(
        _ name: String, of owner: String = "cib", instead effect: String
    ) -> UnsupportedPart {
        UnsupportedPart(elements: [owner], aspect: name, effect: effect) { element, _, _ in element[name] != nil }
    }
}
