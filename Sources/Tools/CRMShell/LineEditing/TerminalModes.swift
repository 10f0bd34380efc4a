internal import Glibc

/// The byte that Ctrl-C produces.
let interruptKey: UInt8 = 3

/// Sets the terminal so that Ctrl-C ends the current line instead of the program, and so that Enter always produces a
/// line feed.
///
/// - Parameter echoes: pass false to hide the typed characters.
/// - Returns: the previous terminal settings, or `nil` if standard input is not a terminal.
@discardableResult func captureInterruptKey(echoes: Bool = true) -> termios? {
    var usual = termios()
    guard tcgetattr(STDIN_FILENO, &usual) == 0 else { return nil }
    var changed = usual
    withUnsafeMutableBytes(of: &changed.c_cc) { keys in (keys[Int(VINTR)], keys[Int(VEOL)]) = (0, interruptKey) }
    changed.c_iflag |= tcflag_t(ICRNL)
    // Disable Ctrl-Z too, because a suspended program would resume with echo enabled.
    if !echoes { changed.c_lflag &= ~tcflag_t(ECHO | ISIG) }
    tcsetattr(STDIN_FILENO, TCSADRAIN, &changed)
    return usual
}
