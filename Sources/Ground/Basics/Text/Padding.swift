extension String {
    /// Returns the string padded with trailing spaces to `width` characters.
    package func padded(to width: Int) -> String { self + String(repeating: " ", count: max(0, width - count)) }

    /// Returns the string right-aligned in a field of `width` characters.
    package func leftPadded(to width: Int, with padding: Character = " ") -> String {
        String(repeating: padding, count: max(0, width - count)) + self
    }
}
