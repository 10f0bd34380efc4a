import CIB
import Foundation
import ResourceManager
import TestSupport
import XMLTree

/// Searches for a CIB in which a configuration item changes the cluster's behavior.
enum EffectSearch {
    /// A document with what comes of it as it is.
    private struct Case<Outcome: Sendable>: Sendable {
        var cib: XMLElement
        var outcome: Outcome
        var conduct: @Sendable (XMLElement) throws -> Outcome

        init?(_ name: String, _ conduct: @escaping @Sendable (XMLElement) throws -> Outcome) {
            guard let cib = document(name), let outcome = try? conduct(cib) else { return nil }
            (self.cib, self.outcome, self.conduct) = (cib, outcome, conduct)
        }
    }

    /// Documents that a schedule is made for.
    private static let plans: [Case<ObservedBehavior.Plan>] = [
        "everyday", "conditions", "sets", "references", "running", "remote", "containers",
    ].compactMap { Case($0, ObservedBehavior.plan) }

    /// Written so that much can happen in them.
    private static let scenarios: [Case<[ResourceManagerNode.Effect]>] = [
        Case("access", ObservedBehavior.answers), Case("told", ObservedBehavior.news),
        Case("levels", ObservedBehavior.fencingActions),
        Case("fenced", ObservedBehavior.troubles), Case("devices", ObservedBehavior.deviceCalls),
    ].compactMap { $0 }

    private static let directory = URL(filePath: checkout + "/Tests/slow/SchemaCoverage/CIBs")

    private static func document(_ name: String) -> XMLElement? {
        (try? Data(contentsOf: directory.appending(path: name + ".xml"))).flatMap {
            try? XMLElement(parsing: Array($0))
        }
    }

    /// Whether a document shows that the item does something: with one of its values, or left out, the cluster does something else.
    static func hasEffect(_ item: SchemaItem) -> Bool {
        plans.contains { differs(item, in: $0, ObservedBehavior.differ) }
            || scenarios.contains { differs(item, in: $0, ObservedBehavior.differ) }
    }

    /// Two values that make a difference between them are read; the CIB's own value is one of them. One alone must differ from
    /// silence, and a word from one that means nothing, too: what cannot be read may have an effect of its own.
    private static func differs<Outcome>(
        _ item: SchemaItem, in example: Case<Outcome>, _ differ: (Outcome, Outcome, String) -> Bool
    ) -> Bool {
        func outcomeSaying(_ value: String?) -> Outcome? {
            var changed = example.cib
            return item.say(value, in: &changed) ? try? example.conduct(changed) : nil
        }
        var silent = example.cib
        guard item.say(nil, in: &silent) else { return false }
        var first = silent == example.cib ? nil : example.outcome
        for value in item.values {
            guard let saying = outcomeSaying(value) else { continue }
            if let first, differ(first, saying, item.name) { return true }
            first = first ?? saying
        }
        guard let first, let silence = outcomeSaying(nil), differ(first, silence, item.name) else { return false }
        guard !item.words.isEmpty, let nonsense = outcomeSaying("invented") else { return true }
        return differ(first, nonsense, item.name)
    }

    /// All documents with what is said when they are loaded.
    private static let loaded = (plans.map(\.cib) + scenarios.map(\.cib)).map { ($0, warnings(of: $0)) }

    private static func warnings(of cib: XMLElement) -> Set<String> {
        Set(CIBProblem.ineffectiveSettings(in: cib).map(\.message))
    }

    /// Whether loading a document that says it gives a warning with its name.
    static func isNamed(_ item: SchemaItem) -> Bool {
        loaded.contains { cib, warnings in
            var other = cib
            guard item.say(nil, in: &other) else { return false }
            if other == cib, !item.say(item.values.first, in: &other) { return false }
            // One of the two says it.
            return self.warnings(of: other).symmetricDifference(warnings).contains { $0.contains(item.name) }
        }
    }

    /// For what no document here can show: the scenario or test that does, by item. Its text must at least name the item.
    static let elsewhere: [String: String] = {
        let lines = (try? String(contentsOf: directory.appending(path: "shown-elsewhere.txt"), encoding: .utf8)) ?? ""
        return Dictionary(
            lines.split(separator: "\n").filter { !$0.hasPrefix("#") }.compactMap { line in
                let parts = line.split(separator: " | ")
                return parts.count == 2 ? (String(parts[0]), String(parts[1])) : nil
            }
        ) { first, _ in first }
    }()

    static func isShownElsewhere(_ item: SchemaItem) -> Bool {
        guard let path = elsewhere[item.description] else { return false }
        // Tests/slow/SchemaCoverage/CIBs
        let top = (0..<4).reduce(directory) { directory, _ in directory.deletingLastPathComponent() }
        return (try? String(contentsOf: top.appending(path: path), encoding: .utf8))?.contains(item.name) ?? false
    }
}
