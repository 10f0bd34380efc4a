internal import ClusterTypes

/// `Did you mean "x"?`, when something known is close to what was typed.
package func suggestion(for word: String, among known: [String]) -> String? {
    let near = nearest(to: word, among: known.uniqued)
    return near.isEmpty ? nil : "Did you mean \(list(near.map { "\"\($0)\"" }, last: "or"))?"
}
