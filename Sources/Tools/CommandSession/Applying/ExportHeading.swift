internal import Basics
internal import ToolSupport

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

    func requireReadable() throws(CommandFailure) {
        do { try StoredFormat.export.requireReadable(wordIn: comment, of: "this export") } catch {
            throw CommandFailure(error)
        }
    }
}
