internal import Basics
internal import Glibc

/// Prints the demo's progress, in color if standard output is a terminal.
struct DemoOutput: Sendable {
    private let isTerminal = isatty(1) == 1

    func title(_ text: String) { line("\n" + colored("1", text)) }
    func done(_ text: String) { line("  " + colored("32", "✔") + " " + text) }
    func note(_ text: String) { line("    " + colored("2", text)) }
    func typed(_ text: String) { line("    " + colored("36", "# " + text)) }
    func failed(_ text: String) { line("  " + colored("31", "✘") + " " + text) }

    func line(_ text: String) {
        print(text)
        fflush(nil)
    }

    /// Formats a duration in seconds with two decimal places, such as `1.42 s`.
    static func seconds(_ duration: Duration) -> String {
        let hundredths = (duration.milliseconds + 5) / 10
        let fraction = hundredths % 100
        return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction) s"
    }

    private func colored(_ code: String, _ text: String) -> String {
        isTerminal ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
    }
}
