/// Returns a resource ID without its instance number, such as `web` for `web:0`.
package func baseName(_ id: String) -> String {
    guard let colon = id.lastIndex(of: ":") else { return id }
    let suffix = id[id.index(after: colon)...]
    return !suffix.isEmpty && suffix.allSatisfy { $0.isASCII && $0.isNumber } ? String(id[..<colon]) : id
}
