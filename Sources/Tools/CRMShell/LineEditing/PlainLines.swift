internal import Glibc

/// Reads a line from the terminal without line editing, and drops control characters. Returns `nil` on Ctrl-C or at the
/// end of input.
package func readTerminalLine() -> String? {
    var (line, byte): ([UInt8], UInt8) = ([], 0)
    while true {
        // Read one byte at a time, so that input after this line remains available to the next reader.
        let count = read(STDIN_FILENO, &byte, 1)
        if count < 0 && errno == EINTR { continue }
        if count != 1 || byte == interruptKey { return nil }
        if byte == UInt8(ascii: "\n") { return String(decoding: line, as: UTF8.self) }
        if byte >= 0x20 || byte == UInt8(ascii: "\t") { line.append(byte) }
    }
}

/// Reads a line like `readTerminalLine`, but with echo disabled. Use it for passwords.
///
/// - Parameter write: prints the prompt after echo has been disabled, and the final newline.
package func readHiddenLine(prompt: String, write: (String) -> Void) -> String? {
    let usual = captureInterruptKey(echoes: false)
    defer {
        if var usual { tcsetattr(STDIN_FILENO, TCSADRAIN, &usual) }
        write("\n")
    }
    write(prompt)
    return readTerminalLine()
}
