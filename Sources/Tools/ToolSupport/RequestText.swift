internal import Basics

/// Formats a command line for the `request` attribute of XML output, quoting arguments that contain spaces.
package func requestText(_ words: [String]) -> String { words.map(quoted).joined(separator: " ") }

private func quoted(_ word: String) -> String {
    guard word.utf8.contains(UInt8(ascii: " ")) else { return word }
    return "'" + word.escaping(["'": "\\'"]) + "'"
}
