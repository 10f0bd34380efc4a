internal import Basics
internal import ToolSupport

/// The kinds of lines in which the demo reports its progress.
extension Console {
    func title(_ text: String) { print("\n" + styled(text, .bold)) }
    func done(_ text: String) { print("  " + styled("✔", .green) + " " + text) }
    func detail(_ text: String) { print("    " + styled(text, .faint)) }
    func typed(_ text: String) { print("    " + styled("# " + text, .cyan)) }
    func failed(_ text: String) { print("  " + styled("✘", .red) + " " + text) }
}

/// Formats a duration in seconds with two decimal places, such as `1.42 s`.
func inSeconds(_ duration: Duration) -> String {
    let hundredths = (duration.milliseconds + 5) / 10
    let fraction = hundredths % 100
    return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction) s"
}
