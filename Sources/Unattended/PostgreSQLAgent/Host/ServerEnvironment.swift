internal import Basics
internal import Linux
internal import NodeSupport

/// The variables that the administrator has given a server, and so its archive commands and extensions.
///
/// - Source: pg_ctlcluster(1), whose file `environment` has the syntax of `postgresql.conf`.
struct ServerEnvironment: Equatable {
    private(set) var variables: [String: String] = [:]

    /// Reads lines such as `NAME = 'value'`.
    init(text: String) {
        for line in text.textLines().map(\.trimmed) {
            let name = line.prefix(while: Self.isOfName)
            var rest = line.dropFirst(name.count).drop { $0.isWhitespace || $0 == "=" }
            guard !name.isEmpty else { continue }
            var value = String(rest.prefix { !$0.isWhitespace && $0 != "#" })
            if rest.popFirst() == "'" {
                value = ""
                while let next = rest.popFirst(), next != "'" || rest.first == "'" {
                    value.append("'\\".contains(next) ? rest.popFirst() ?? next : next)
                }
            }
            variables[String(name)] = value
        }
    }

    private static func isOfName(_ character: Character) -> Bool {
        character.isLetter || character.isNumber || character == "_"
    }
}

extension LocalServer {
    var environment: [String: String] {
        // A database that was set up with the first format has the variables of its former unit next to its data.
        let files = [settings.dataDirectory + ".environment", settings.environmentFile]
        return ServerEnvironment(text: files.compactMap(user.text).joined(separator: "\n")).variables
    }
}
