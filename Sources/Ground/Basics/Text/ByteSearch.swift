extension ArraySlice<UInt8> {
    /// Returns the index at which the UTF-8 of a text first occurs, or `nil` if it does not, or is empty.
    ///
    /// The standard library's `firstRange(of:)` and `contains` are not specialized, and take half a second per megabyte.
    package func firstIndex(ofText text: String) -> Int? {
        guard let first = text.utf8.first else { return nil }
        return indices.first { self[$0] == first && self[$0...].starts(with: text.utf8) }
    }

    package func contains(text: String) -> Bool { firstIndex(ofText: text) != nil }
}
