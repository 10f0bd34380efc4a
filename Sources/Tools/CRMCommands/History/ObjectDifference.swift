package import CIB
internal import CRMSyntax
internal import ToolSupport
internal import XMLTree

/// The differences between two configurations as readable lines. For a modified object, only the changed parts are
/// listed.
package struct ObjectDifference: Equatable {
    package private(set) var removed: [String] = []
    package private(set) var added: [String] = []

    package init(from old: CIBDocument, to new: CIBDocument) {
        let (oldText, newText) = (ConfigurationText(of: old.configuration), ConfigurationText(of: new.configuration))
        let (oldObjects, newObjects) = (orderedObjects(of: old.configuration), orderedObjects(of: new.configuration))
        // Rendering costs far more than comparing, and most changes concern few objects.
        let skipsEqual = oldText.hasSameContext(as: newText)
        let before = Self.texts(of: oldObjects, except: skipsEqual ? newObjects : [], oldText)
        let after = Self.texts(of: newObjects, except: skipsEqual ? oldObjects : [], newText)
        let known = Dictionary(before.map { ($0.name, $0.parts) }) { first, _ in first }
        let names = Set(newObjects.map(Self.name))
        removed = before.filter { !names.contains($0.name) }.map { $0.parts.joined(separator: " ") }
        for (name, parts) in after {
            guard let former = known[name] else {
                added.append(parts.joined(separator: " "))
                continue
            }
            removed += Self.line(name, former, without: parts)
            added += Self.line(name, parts, without: former)
        }
    }

    func print(on console: Console, indent: String = "") {
        for line in removed {
            console.printLines(console.styled(indent + "- " + line, .red), hanging: max(4, indent.count + 2))
        }
        for line in added {
            console.printLines(console.styled(indent + "+ " + line, .green), hanging: max(4, indent.count + 2))
        }
    }

    /// Renders configuration objects in crmsh syntax, except those that are also among `others`.
    ///
    /// - Returns: For each object, a name such as `primitive web`, and its text split into clauses such as `primitive
    ///   web apache`, `params …` and `op monitor …`.
    private static func texts(
        of objects: [ConfigurationObject], except others: [ConfigurationObject], _ text: ConfigurationText
    ) -> [(name: String, parts: [String])] {
        let known = Dictionary(grouping: others, by: name)
        return objects.filter { known[name($0)] != [$0] }.map { object in
            (name(object), text.render(object).split(separator: text.separator).map(String.init))
        }
    }

    private static func name(_ object: ConfigurationObject) -> String {
        object.keyword + " " + (object.element["uname"] ?? object.id)
    }

    /// Compares two versions of the object `name`, each given as a list of crmsh clauses.
    ///
    /// - Returns: One line that shows what is in `parts` but not in `others`, or an empty array if there is nothing to
    ///   show.
    private static func line(_ name: String, _ parts: [String], without others: [String]) -> [String] {
        guard parts.first == others.first else { return [parts.joined(separator: " ")] }
        let news = parts.filter { !others.contains($0) }.compactMap { part -> String? in
            // For a clause such as `meta a=1 b=2`, keep the leading keywords and only the new values.
            let words = configurationWords(part[...])
            let title = Array(words.prefix { !$0.contains("=") })
            guard let known = others.map({ configurationWords($0[...]) }).first(where: { $0.starts(with: title) })
            else { return part }
            let values = words.dropFirst(title.count).filter { !known.contains($0) }
            return values.isEmpty ? nil : (title + values).joined(separator: " ")
        }
        return news.isEmpty ? [] : ["\(name): \(news.joined(separator: " "))"]
    }
}
