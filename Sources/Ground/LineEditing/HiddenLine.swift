internal import Glibc

/// A line typed on the terminal of this process, of which nothing is shown or remembered; `nil` when it is given up.
///
/// - Parameter write: shows the prompt, once typing is safe, and the end of the line.
package func readHiddenLine(prompt: String, write: (String) -> Void) -> String? {
    withPlainInterruptKey(echoes: false) {
        write(prompt)
        defer { write("\n") }
        var (line, byte): ([UInt8], UInt8) = ([], 0)
        while true {
            // One at a time: what was pasted behind this line is for whoever reads next.
            let count = read(STDIN_FILENO, &byte, 1)
            if count < 0 && errno == EINTR { continue }
            if count != 1 || byte == interruptKey { return nil }
            // What was pasted while a command was edited still has carriage returns.
            if byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r") { return String(decoding: line, as: UTF8.self) }
            line.append(byte)
        }
    }
}
