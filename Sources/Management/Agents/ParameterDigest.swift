internal import XMLTree

/// Returns the digest of a set of parameters, which the scheduler uses to detect that they changed since an operation
/// ran.
///
/// The executor and the scheduler must compute exactly the same digest, or the resource is restarted endlessly.
///
/// - Source: The output of Pacemaker 2.1's `crm_resource --digests`, which is the MD5 of an XML element surrounded by
///   whitespace.
package func parameterDigest(_ parameters: [(name: String, value: String)]) -> String {
    var text = Array(" <parameters".utf8)
    // Sort by bytes, like strcmp(3).
    let sorted = parameters.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    for parameter in sorted {
        text.append(UInt8(ascii: " "))
        text.append(contentsOf: parameter.name.utf8)
        text.append(contentsOf: "=\"".utf8)
        appendAsDigested(parameter.value, to: &text)
        text.append(UInt8(ascii: "\""))
    }
    text.append(contentsOf: "/>\n".utf8)
    return md5Digest(of: text)
}

/// Appends a value, escaped as Pacemaker does for digests. Control characters become octal and tabs become four spaces.
/// Escaping stops at the first non-ASCII character.
private func appendAsDigested(_ value: String, to text: inout [UInt8]) {
    let bytes = Array(value.utf8)
    for (index, byte) in bytes.enumerated() {
        switch byte {
        case 0x80...:
            text.append(contentsOf: bytes[index...])
            return
        case UInt8(ascii: "<"): text.append(contentsOf: "&lt;".utf8)
        case UInt8(ascii: ">"): text.append(contentsOf: "&gt;".utf8)
        case UInt8(ascii: "\""): text.append(contentsOf: "&quot;".utf8)
        case UInt8(ascii: "'"): text.append(contentsOf: "&apos;".utf8)
        case UInt8(ascii: "&"): text.append(contentsOf: "&amp;".utf8)
        case UInt8(ascii: "\t"): text.append(contentsOf: "    ".utf8)
        case UInt8(ascii: "\n"): text.append(contentsOf: "\\n".utf8)
        case UInt8(ascii: "\r"): text.append(contentsOf: "\\r".utf8)
        case ..<0x20, 0x7f:
            let octal = String(byte, radix: 8)
            text.append(UInt8(ascii: "\\"))
            text.append(contentsOf: repeatElement(UInt8(ascii: "0"), count: 3 - octal.utf8.count))
            text.append(contentsOf: octal.utf8)
        default: text.append(byte)
        }
    }
}
