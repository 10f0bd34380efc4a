internal import Glibc

/// Returns the width of the terminal on a descriptor, or `nil` if it is not a terminal.
package func terminalWidth(of descriptor: Int32 = STDOUT_FILENO) -> Int? {
    var size = winsize()
    guard isatty(descriptor) == 1, ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0 else { return nil }
    return size.ws_col > 0 ? Int(size.ws_col) : 80
}
