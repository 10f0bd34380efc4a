/// A line of status output, with its nesting depth.
struct StatusLine: Sendable, Equatable {
    var depth = 0
    /// A prefix such as `Online`, which is shown only in bulleted (`--text-fancy`) output.
    var label: String?
    var text: String
    /// Whether this line is the title of the deeper lines that follow.
    var isTitle = false

    static func title(_ text: String, depth: Int) -> StatusLine { StatusLine(depth: depth, text: text, isTitle: true) }
}

extension ToolOutput {
    mutating func say(_ lines: [StatusLine]) {
        for line in lines {
            if line.isTitle {
                title(line.text, deeper: line.depth)
            } else {
                item(label: line.label, line.text, deeper: line.depth)
            }
        }
    }
}
