internal import Agents
internal import Basics

/// Returns `name="value"` for a message, with an excerpt of the value, or asterisks if it may hold a password.
package func quotedSetting(_ name: String, _ value: String) -> String {
    "\(Excerpt.of(name))=\"\(shownValue(value, of: name))\""
}

/// Returns what a message may show of a setting's value.
package func shownValue(_ value: String, of name: String) -> String {
    // A URL has its password before an "@".
    let hasLogin = value.utf8.drop { $0 != UInt8(ascii: ":") }.contains(UInt8(ascii: "@"))
    return SensitiveName.matches(name) || hasLogin ? "******" : Excerpt.of(value)
}
