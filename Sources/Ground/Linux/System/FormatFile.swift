package import Basics

/// The file in a directory that states the version of the directory's other files.
package struct FormatFile {
    private let format: StoredFormat
    private let directory: String

    package init(_ format: StoredFormat, in directory: String) {
        self.format = format
        self.directory = directory
    }

    private var path: String { "\(directory)/\(StoredFormat.key)" }
    private var text: String? { try? File.readText(path, limit: 4096) }

    package var exists: Bool { File.isRegular(path) }

    package func requireReadable() throws(NewerFormat) { try format.requireReadable(text, of: directory) }

    /// States this release's version. Call `requireReadable` first.
    package func update() throws(SystemCallFailure) {
        let wanted = "\(format.version)\n"
        if text != wanted { try File.replace(path, with: Array(wanted.utf8), permissions: .exactly(0o644)) }
    }
}
