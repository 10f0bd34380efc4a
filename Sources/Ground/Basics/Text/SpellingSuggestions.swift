/// Returns the number of insertions, deletions, substitutions and adjacent transpositions that turn one word into the
/// other. Only the first 64 characters count.
///
/// - Parameter limit: the largest distance of interest. The result is `nil` beyond it.
package func editDistance(_ left: String, _ right: String, upTo limit: Int = .max) -> Int? {
    editDistance(Array(left.unicodeScalars.prefix(64)), Array(right.unicodeScalars.prefix(64)), upTo: limit)
}

private func editDistance(_ left: [Unicode.Scalar], _ right: [Unicode.Scalar], upTo limit: Int) -> Int? {
    if abs(left.count - right.count) > limit { return nil }
    let width = right.count + 1
    // Only three rows of the distance table are kept: the current one and the two before it.
    return withUnsafeTemporaryAllocation(of: Int.self, capacity: 3 * width) { rows -> Int? in
        rows.initialize(repeating: 0)
        for column in 0..<width { rows[column] = column }
        for row in left.indices {
            let previous = row % 3 * width
            let beforePrevious = (row + 2) % 3 * width
            let current = (row + 1) % 3 * width
            rows[current] = row + 1
            var least = row + 1
            for column in right.indices {
                var best = min(rows[previous + column + 1], rows[current + column]) + 1
                best = min(best, rows[previous + column] + (left[row] == right[column] ? 0 : 1))
                if row > 0, column > 0, left[row] == right[column - 1], left[row - 1] == right[column] {
                    best = min(best, rows[beforePrevious + column - 1] + 1)
                }
                rows[current + column + 1] = best
                least = min(least, best)
            }
            if least > limit { return nil }
        }
        let distance = rows[left.count % 3 * width + right.count]
        return distance <= limit ? distance : nil
    }
}

/// Suggests up to three of the `known` words as corrections for a misspelled `word`.
///
/// The suggestions are the words with the smallest edit distance, ignoring case. One to three edits are allowed,
/// depending on the length of `word`. If no word is that close, the suggestions are the words that start with `word`.
package func nearest(to word: String, among known: [String]) -> [String] {
    var limit = max(1, min(3, word.count / 3))
    let letters = Array(word.lowercased().unicodeScalars.prefix(64))
    var near: [String] = []
    for candidate in known where abs(candidate.unicodeScalars.count - letters.count) <= limit {
        let others = Array(candidate.lowercased().unicodeScalars.prefix(64))
        guard let distance = editDistance(letters, others, upTo: limit) else { continue }
        if distance < limit { near = [] }
        limit = distance
        near.append(candidate)
    }
    if !near.isEmpty { return Array(near.prefix(3)) }
    return word.count < 3 ? [] : Array(known.filter { $0.hasPrefix(word) }.prefix(3))
}
