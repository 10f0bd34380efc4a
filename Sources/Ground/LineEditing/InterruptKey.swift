internal import Glibc

/// Ctrl-C.
let interruptKey: UInt8 = 3

/// Reads from the terminal while Ctrl-C ends the line instead of the program.
///
/// - Parameter echoes: whether what is typed is shown.
func withPlainInterruptKey(echoes: Bool = true, _ read: () -> String?) -> String? {
    var usual = termios()
    guard tcgetattr(STDIN_FILENO, &usual) == 0 else { return read() }
    var changed = usual
    withUnsafeMutableBytes(of: &changed.c_cc) { keys in (keys[Int(VINTR)], keys[Int(VEOL)]) = (0, interruptKey) }
    // A program that is suspended would come back to a terminal that shows everything.
    if !echoes { changed.c_lflag &= ~tcflag_t(ECHO | ISIG) }
    tcsetattr(STDIN_FILENO, TCSADRAIN, &changed)
    defer { tcsetattr(STDIN_FILENO, TCSADRAIN, &usual) }
    return read()
}
