/// Converts a word such as `100:`, `-inf:` or `mandatory:` to a CIB score. Returns `nil` if it is not a score.
func scoreText(_ word: String) -> String? {
    guard word.hasSuffix(":"), word.utf8.count > 1 else { return nil }
    return canonicalScore(String(word.dropLast()))
}

/// Converts `inf`, `-infinity`, `+inf`, `mandatory`, `advisory` or a number to a CIB score. Returns `nil` for anything
/// else.
func canonicalScore(_ text: String) -> String? {
    switch text.lowercased() {
    case "mandatory": return "INFINITY"
    case "advisory": return "0"
    default: break
    }
    var sign = ""
    var body = Substring(text)
    if let first = body.first, first == "-" || first == "+" {
        sign = String(first)
        body = body.dropFirst()
    }
    if ["inf", "infinity"].contains(body.lowercased()) { return sign + "INFINITY" }
    guard !body.isEmpty, body.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else {
        return nil
    }
    return text
}

/// Returns the XML attribute for a score: `score`, or `score-attribute` if the text names a node attribute.
func scoreAttribute(_ text: String) -> (name: String, value: String) {
    canonicalScore(text).map { ("score", $0) } ?? ("score-attribute", text)
}

/// Returns the `kind` of ordering constraint that a score stands for.
func orderingKind(ofScore score: String) -> String { Int(score) == 0 ? "Optional" : "Mandatory" }

/// The role names as spelled in the CIB.
let roleNames = ["Stopped", "Started", "Promoted", "Unpromoted", "Master", "Slave"]

/// Returns the CIB spelling of a role name, ignoring case, or `nil` if it is not a role.
func canonicalRole(_ text: String) -> String? { roleNames.first { $0.lowercased() == text.lowercased() } }

/// The actions allowed in ordering constraints.
let orderedActions = ["start", "stop", "promote", "demote"]
