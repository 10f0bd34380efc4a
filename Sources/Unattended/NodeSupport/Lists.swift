internal import Basics

/// Joins items as in `a, b or c`.
package func list(_ items: [String], last conjunction: String) -> String {
    guard let last = items.last, items.count > 1 else { return items.first ?? "" }
    return items.dropLast().joined(separator: ", ") + " " + conjunction + " " + last
}

extension Sequence where Element: Hashable {
    /// The elements without duplicates, in their original order.
    package var uniqued: [Element] {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}

/// Returns the text without white space and invisible characters at either end.
package func trimmed(_ text: String) -> String { String(text[...].trimmed) }

/// Splits `name=value`. Returns `nil` if there is no `=` or the name is empty.
package func splitPair(_ word: String) -> (name: String, value: String)? {
    guard let equals = word.unicodeScalars.firstIndex(of: "="), equals != word.startIndex else { return nil }
    return (String(word.unicodeScalars[..<equals]), String(word.unicodeScalars[equals...].dropFirst()))
}
