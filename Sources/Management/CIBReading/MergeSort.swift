extension Array {
    /// Returns the elements sorted by a stable merge sort. `compare` returns a negative number if its first argument
    /// sorts first, 0 for a tie, and a positive number otherwise.
    ///
    /// The comparison of clone instances is not always a strict ordering. This algorithm gives a deterministic result
    /// even then, because it always splits in the middle and prefers the left half on ties.
    @inlinable package func mergeSorted(by compare: (Element, Element) -> Int) -> [Element] {
        guard count > 1 else { return self }
        let left = Array(self[..<(count / 2)]).mergeSorted(by: compare)
        let right = Array(self[(count / 2)...]).mergeSorted(by: compare)
        var result: [Element] = []
        result.reserveCapacity(count)
        var (l, r) = (0, 0)
        while l < left.count && r < right.count {
            if compare(left[l], right[r]) <= 0 {
                result.append(left[l])
                l += 1
            } else {
                result.append(right[r])
                r += 1
            }
        }
        result.append(contentsOf: left[l...])
        result.append(contentsOf: right[r...])
        return result
    }
}
