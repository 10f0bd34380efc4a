internal import Glibc

/// Ctrl-C.
let interruptKey: UInt8 = 3

/// Has Ctrl-C end the line that is typed instead of the program, and Enter give a line feed whoever reads it in the end.
///
/// - Parameter echoes: `false`: nothing that is typed is shown.
/// - Returns: how the terminal was; `nil` when there is none.
@discardableResult func takeInterruptKey(echoes: Bool = true) -> termios? {
    var usual = termios()
    guard tcgetattr(STDIN_FILENO, &usual) == 0 else { return nil }
    var changed = usual
    withUnsafeMutableBytes(of: &changed.c_cc) { keys in (keys[Int(VINTR)], keys[Int(VEOL)]) = (0, interruptKey) }
    changed.c_iflag |= tcflag_t(ICRNL)
    // A program that is suspended would come back to a terminal that shows everything.
    if !echoes { changed.c_lflag &= ~tcflag_t(ECHO | ISIG) }
    tcsetattr(STDIN_FILENO, TCSADRAIN, &changed)
    return usual
}
