internal import Basics
internal import Linux
package import ToolSupport

/// The comment with which an exported configuration begins, and which states the version of its format.
struct ExportHeading {
    private static let beginning = "# Lockstep configuration"
    static let text = "\(beginning), \(StoredFormat.export.word), for \"crm configure apply\". Keep the last line."

    private let comment: String

    /// Returns `nil` for any other comment.
    init?(comment: String) {
        guard comment.hasPrefix(Self.beginning) else { return nil }
        self.comment = comment
    }

    /// Whether the statements may omit what the syntax cannot express. Only the first format states no version.
    var isOfFirstFormat: Bool { !comment.contains("\(StoredFormat.key)=") }

    func requireReadable(as subject: String = "this export") throws(CommandFailure) {
        do { try StoredFormat.export.requireReadable(wordIn: comment, of: subject) } catch {
            throw CommandFailure(error)
        }
    }
}

/// Throws if the file at `path` is the export of a later release, which may hold what this one would leave out.
package func requireNoNewerExport(at path: String) throws(CommandFailure) {
    guard File.isRegular(path), let bytes = try? File.read(path),
        let text = try? UserText.decode(bytes, replacesInvalid: true)
    else { return }
    try text.textLines().lazy.compactMap { ExportHeading(comment: String($0.trimmed)) }.first?.requireReadable(as: path)
}
