internal import Glibc

/// The next line of the terminal of this process, without editing and without control characters; `nil` when it is given up.
package func readTerminalLine() -> String? {
    var (line, byte): ([UInt8], UInt8) = ([], 0)
    while true {
        // One at a time: what was typed behind this line is for whoever reads next.
        let count = read(STDIN_FILENO, &byte, 1)
        if count < 0 && errno == EINTR { continue }
        if count != 1 || byte == interruptKey { return nil }
        if byte == UInt8(ascii: "\n") { return String(decoding: line, as: UTF8.self) }
        if byte >= 0x20 || byte == UInt8(ascii: "\t") { line.append(byte) }
    }
}

/// The same, of which nothing is shown.
///
/// - Parameter write: shows the prompt, once typing is safe, and the end of the line.
package func readHiddenLine(prompt: String, write: (String) -> Void) -> String? {
    let usual = takeInterruptKey(echoes: false)
    defer {
        if var usual { tcsetattr(STDIN_FILENO, TCSADRAIN, &usual) }
        write("\n")
    }
    write(prompt)
    return readTerminalLine()
}
