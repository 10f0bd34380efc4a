internal import Basics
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
        // The service manager takes the mark for a part of the first name.
        let mark = bytes.starts(with: UserText.byteOrderMark) ? "\u{feff}" : ""
        for (index, line) in (mark + text).textLines(keepingEmpty: true).enumerated() {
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
