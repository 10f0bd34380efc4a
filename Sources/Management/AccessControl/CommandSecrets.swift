/// Finds the passwords in the command lines that a configuration holds.
package enum CommandSecrets {
    private static let parameterWords = [
        "command", "cmd", "args", "arguments", "opts", "options", "script", "hook", "env",
    ]
    /// Fewer than for parameters, because an option such as `--keyspace` is followed by an ordinary word.
    private static let optionEndings = [
        "password", "passwd", "pass", "pwd", "secret", "token", "apikey", "api_key", "api-key",
    ]
    /// The short option that takes a password, by the beginning of the program's name.
    private static let shortOptions = [
        ("redis-", "-a"), ("valkey-", "-a"), ("mysql", "-p"), ("mariadb", "-p"), ("mongo", "-p"), ("sshpass", "-p"),
        ("ldap", "-w"), ("ipmitool", "-P"), ("sqlcmd", "-P"), ("mosquitto_", "-P"), ("curl", "-u"),
    ]

    /// Returns whether a parameter or meta-attribute of this name may hold a command line, or a part of one.
    package static func isCommand(_ name: String) -> Bool {
        let words: [Substring] = name.lowercased().split { !$0.isLetter }
        return name == "health-check" || words.contains { word in parameterWords.contains { word.hasPrefix($0) } }
    }

    /// Returns the arguments and variables that are recognizable as passwords.
    package static func passwords(in command: String) -> [String] {
        let words = self.words(of: command)
        var (found, shortOption) = ([String](), String?.none)
        for (word, next) in zip(words, Array(words.dropFirst()) + [""]) {
            let name: Substring = word.prefix { $0 != "=" }
            let program: Substring = word.split { $0 == "/" }.last ?? ""
            if optionEndings.contains(where: name.lowercased().hasSuffix), word.hasPrefix("-") || word.contains("=") {
                found.append(word.contains("=") ? String(word.dropFirst(name.count + 1)) : next)
            } else if let option = shortOption, word.hasPrefix(option) {
                var value: Substring = word == option ? next[...] : word.dropFirst(option.count)
                if option == "-u" { value = value.drop { $0 != ":" }.dropFirst() }
                found.append(String(value))
            } else if let known = shortOptions.first(where: { program.hasPrefix($0.0) }) {
                shortOption = known.1
            }
        }
        return found.filter { value in !value.isEmpty && !["/", "$", "-"].contains { value.hasPrefix($0) } }
    }

    /// Returns the arguments that could be a password or key, whatever they are called: those that mix letters with digits, and
    /// look like no path, address or file name.
    static func possibleKeys(in command: String) -> [String] {
        words(of: command).dropFirst().compactMap { word in
            let value = word.firstIndex(of: "=").map { String(word[$0...].dropFirst()) } ?? word
            let isKey =
                value.count >= 8 && value.contains(where: \.isLetter) && value.contains(where: \.isNumber)
                && !value.hasPrefix("-") && !value.contains { "/.:$ ".contains($0) }
            return isKey ? value : nil
        }
    }

    /// Returns a command with asterisks in place of all but its program, or a URL with them in place of its query.
    static func withoutArguments(_ command: String) -> String {
        let first: Substring = command.prefix { !$0.isWhitespace }
        if first.contains("://"), let query = first.firstIndex(of: "?") {
            return "\(first[...query])\(SecretValues.mask)"
        }
        guard first.count < command.count else { return command }
        return first.hasPrefix("-") || first.contains("=") ? SecretValues.mask : "\(first) \(SecretValues.mask)"
    }

    /// Splits a line at unquoted spaces and semicolons, and removes the quotes.
    private static func words(of command: String) -> [String] {
        var (words, quote) = ([""], Character?.none)
        for character in command {
            if character == quote {
                quote = nil
            } else if quote == nil, character == "'" || character == "\"" {
                quote = character
            } else if quote == nil, character.isWhitespace || character == ";" {
                words.append("")
            } else {
                words[words.count - 1].append(character)
            }
        }
        return words.filter { !$0.isEmpty }
    }
}
