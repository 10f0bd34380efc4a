internal import Basics

/// Returns `Did you mean "x"?` if a known word is similar to `word`.
package func suggestion(for word: String, among known: [String]) -> String? {
    let near = nearest(to: word, among: known.uniqued.filter { $0 != word })
    return near.isEmpty ? nil : "Did you mean \(list(near.map { "\"\($0)\"" }, last: "or"))?"
}
