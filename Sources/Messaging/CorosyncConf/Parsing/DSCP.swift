/// Parses the value of `ip_dscp`: a class name, or a decimal, octal or hexadecimal number from 0 to 63.
///
/// - Source: corosync.conf(5) of 3.1.10; RFC 2474 (`csN`), RFC 2597 (`afNM`) and RFC 3246 (`ef`).
func parseDSCP(_ text: String) -> UInt8? {
    if text == "ef" { return 46 }
    for selector: UInt8 in 0...7 where text == "cs\(selector)" { return selector * 8 }
    for service: UInt8 in 1...4 {
        for drop: UInt8 in 1...3 where text == "af\(service)\(drop)" { return service * 8 + drop * 2 }
    }
    let number =
        text.lowercased().hasPrefix("0x")
        ? UInt8(text.dropFirst(2), radix: 16) : UInt8(text, radix: text.hasPrefix("0") ? 8 : 10)
    return number.flatMap { $0 < 64 ? $0 : nil }
}
