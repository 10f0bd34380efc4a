/// Builds an SVG document element by element, escaping all attribute values and text.
struct SVGText {
    private(set) var lines: [String] = []

    /// Starts a document with the given size in pixels. `title` is also used by screen readers.
    init(width: Int, height: Int, title: String) {
        lines = [
            #"<?xml version="1.0" encoding="UTF-8"?>"#,
            #"<svg xmlns="http://www.w3.org/2000/svg" width="\#(width)" height="\#(height)" "#
                + #"viewBox="0 0 \#(width) \#(height)" role="img" font-family="DejaVu Sans, Verdana, sans-serif">"#,
            "<title>\(Self.escaped(title))</title>",
        ]
    }

    /// Adds an SVG element with optional text (`content`) and tooltip (`tip`), both of which are escaped.
    mutating func add(
        _ name: String, _ attributes: KeyValuePairs<String, String>, content: String? = nil, tip: String? = nil
    ) {
        var line = "<\(name)"
        for (key, value) in attributes { line += " \(key)=\"\(Self.escaped(value))\"" }
        let inner = (tip.map { "<title>\(Self.escaped($0))</title>" } ?? "") + (content.map(Self.escaped) ?? "")
        lines.append(inner.isEmpty ? line + "/>" : "\(line)>\(inner)</\(name)>")
    }

    /// Adds trusted markup without escaping it.
    mutating func addRaw(_ markup: String) { lines.append(markup) }

    var document: String { lines.joined(separator: "\n") + "\n</svg>\n" }

    /// Escapes text for use in content or attributes. Characters that XML forbids become U+FFFD.
    static func escaped(_ text: some StringProtocol) -> String {
        var result = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            case "\t", "\n", "\r": result += " "
            case "\u{0}"..."\u{1f}", "\u{7f}"..."\u{9f}", "\u{fffe}", "\u{ffff}": result += "\u{fffd}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// Estimates the width of text in pixels, accurately enough to size boxes.
    static func width(_ text: some StringProtocol, size: Double) -> Double {
        var units = 0.0
        for character in text.unicodeScalars {
            switch character {
            case "i", "l", "j", ".", ":", "|", "'", "!", ",": units += 0.34
            case "f", "t", "r", "(", ")", "-", " ", "/": units += 0.42
            case "m", "w", "M", "W", "@": units += 0.95
            case "A"..."Z", "_": units += 0.70
            default: units += character.value < 0x2e80 ? 0.61 : 1.0
            }
        }
        return units * size
    }

    /// Shortens text to fit a width by eliding the middle, because similar names usually differ at the end.
    static func fitted(_ text: String, size: Double, width limit: Double) -> String {
        if width(text, size: size) <= limit { return text }
        var (head, tail) = (Array(text), [Character]())
        while !head.isEmpty, width(String(head) + String(tail), size: size) + size > limit {
            // Take one third of the visible characters from the end.
            head.removeLast()
            let wanted = head.count / 2
            tail = Array(text.suffix(min(wanted, max(0, text.count - head.count - 1))))
        }
        return String(head) + "…" + String(tail)
    }
}
