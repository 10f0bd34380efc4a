internal import Basics
internal import Glibc
internal import Linux

/// A file from which the service manager sets the daemon's environment.
///
/// - Source: systemd.exec(5), "EnvironmentFile=".
struct EnvironmentFile {
    /// The variables that the file sets. Their values come from the environment, because the service manager has already
    /// applied its quoting rules.
    private(set) var names: [String] = []
    /// The lines that do not have the effect that they appear to have. They never keep the daemon from starting.
    private(set) var warnings: [String] = []
    /// The values of a file that begins with a byte-order mark. The service manager takes the mark for a part of the first
    /// name, so it drops that variable, and does not recognize a comment there.
    private var misreadValues: [String: String] = [:]

    /// The variables that the service manager would have set, had no file a byte-order mark. A daemon that was started in
    /// another way gets nothing from the files.
    static let corrections: [String: String] = getenv("NOTIFY_SOCKET") == nil ? [:] : missedValues(in: installed)

    /// - Parameter files: In the order in which they are read. A later one overrides an earlier one.
    static func missedValues(in files: [EnvironmentFile]) -> [String: String] {
        files.reduce([:]) { earlier, file in
            earlier.filter { !file.names.contains($0.key) }.merging(file.misreadValues) { $1 }
        }
    }

    static var installed: [EnvironmentFile] {
        ["default", "sysconfig"].flatMap { ["/etc/\($0)/sbd", "/etc/\($0)/pacemaker"] }.compactMap { path in
            (try? File.read(path, limit: 1 << 20)).map { EnvironmentFile($0, path: path) }
        }
    }

    init(_ bytes: [UInt8], path: String) {
        let text: String
        do { text = try UserText.decode(bytes, replacesInvalid: true) } catch {
            warnings = ["\(path) has no effect: \(error)"]
            return
        }
        if bytes.starts(with: UserText.byteOrderMark) { misreadValues = Self.values(in: text) }
        for (index, line) in text.textLines(keepingEmpty: true).enumerated() {
            guard let equals = line.unicodeScalars.firstIndex(of: "=") else { continue }
            let (left, value) = (line[..<equals], line.unicodeScalars[equals...].dropFirst())
            let name = String(left.trimmed)
            let isName = name.allSatisfy {
                $0.isLetter || $0.isNumber || $0.unicodeScalars.first == UserText.replacement || $0 == "_"
            }
            guard isName, !name.isEmpty else { continue }
            names.append(name)
            let place = "\(path):\(index + 1)"
            if line.unicodeScalars.contains(UserText.replacement) {
                warnings.append(
                    "\(place): the line is not valid UTF-8, so the service manager may ignore the whole file")
            } else if let cause = left.unicodeScalars.compactMap(\.lookalikeName).first {
                warnings.append("\(place): \(name) is not set, because the line has \(cause)")
            } else if let cause = value.compactMap(\.lookalikeName).first {
                warnings.append("\(place): \(cause) is part of the value of \(name)")
            }
        }
    }
}

extension EnvironmentFile {
    private typealias Text = Substring.UnicodeScalarView

    /// Applies the service manager's quoting rules.
    private static func values(in text: String) -> [String: String] {
        var (rest, values) = (text[...].unicodeScalars, [String: String]())
        while true {
            rest = rest.drop { isBlank($0) || isLineEnd($0) }
            guard let first = rest.first else { return values }
            let isComment = first == "#" || first == ";"
            let left = rest.prefix { !isLineEnd($0) && (isComment || $0 != "=") }
            rest = rest[left.endIndex...]
            guard rest.popFirst() == "=" else { continue }
            let (name, value) = (String(Substring(left)).filter { $0 != " " && $0 != "\t" }, takeValue(from: &rest))
            let isName = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
            if isName, name.first?.isNumber == false, Substring(left).hasPrefix(name) { values[name] = value }
        }
    }

    private static func takeValue(from rest: inout Text) -> String {
        var value = String.UnicodeScalarView()
        rest = rest.drop(while: isBlank)
        while let quote = rest.first, quote == "'" || quote == "\"" {
            rest.removeFirst()
            while let next = rest.popFirst(), next != quote {
                guard quote == "\"", next == "\\", let escaped = rest.popFirst() else {
                    value.append(next)
                    continue
                }
                if escaped == "\n" { continue }
                if !"\"\\`$".unicodeScalars.contains(escaped) { value.append(next) }
                value.append(escaped)
            }
            rest = rest.drop(while: isBlank)
        }
        // From here on, quotes are ordinary characters, and blanks count only if something follows them.
        var blanks = String.UnicodeScalarView()
        while let next = rest.popFirst(), !isLineEnd(next) {
            if isBlank(next) {
                blanks.append(next)
                continue
            }
            value.append(contentsOf: blanks)
            blanks.removeAll()
            if let character = next == "\\" ? rest.popFirst() : next, !isLineEnd(character) { value.append(character) }
        }
        return String(value)
    }

    private static func isBlank(_ character: Unicode.Scalar) -> Bool { character == " " || character == "\t" }

    private static func isLineEnd(_ character: Unicode.Scalar) -> Bool { character == "\n" || character == "\r" }
}
