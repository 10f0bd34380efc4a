package import APIClient
package import CIB
internal import CorosyncConf
internal import Glibc
internal import Linux
package import ToolSupport
package import XMLTree

/// The shadow CIBs on disk: private copies of the CIB for testing changes before committing them.
package struct ShadowCIBStore {
    package let directory: ShadowDirectory

    init(_ directory: ShadowDirectory) { self.directory = directory }

    /// The names of all shadow CIBs, sorted.
    package var names: [String] {
        directoryEntries(directory.path).filter { $0.hasPrefix("shadow.") }.map { String($0.dropFirst(7)) }
    }

    package func has(_ name: String) -> Bool { fileExists(directory.file(of: name)) }

    /// Returns the path of an existing shadow CIB.
    ///
    /// - Throws: `.noSuchObject` if there is no such shadow. This keeps a change intended for a shadow from being
    ///   applied to the live cluster.
    package func file(of name: String) throws(CommandFailure) -> String {
        guard has(name) else {
            throw .noSuchObject(
                "shadow CIB \"\(name)\" does not exist in \(directory.path)",
                advice: "To create it, run: crm cib new \(name). To use the live CIB, run: unset CIB_shadow")
        }
        return directory.file(of: name)
    }

    package func read(_ name: String) throws(CommandFailure) -> CIBDocument {
        let path = try file(of: name)
        do { return try CIBDocument(parsing: try readFile(path)) } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw CommandFailure(.dataError, "\(path): \(error)")
        }
    }

    /// Returns the configuration that a shadow was created from, or `nil` if it is unknown.
    package func origin(of name: String) -> CIBDocument? {
        guard let text = try? readFile(originFile(of: name)) else { return nil }
        return try? CIBDocument(parsing: text)
    }

    /// Returns the path of the file that stores the CIB from which a shadow was created. The file is hidden, so that no
    /// tool mistakes it for a shadow CIB.
    private func originFile(of name: String) -> String { "\(directory.path)/.origin.\(name)" }

    /// Saves `document` as the shadow CIB `name`.
    ///
    /// - Parameter origin: The live CIB that it was copied from, or `nil` if it has another source.
    package func write(_ document: CIBDocument, to name: String, from origin: CIBDocument?) throws(CommandFailure) {
        guard !name.isEmpty, !name.contains("/") else {
            throw .usage("\"\(name)\" is not a valid shadow CIB name")
        }
        try makeDirectory(directory.path)
        try writeFile(directory.file(of: name), Array(document.root.formatted().utf8), mode: 0o640)
        try remember(origin, of: name)
    }

    /// Saves `origin`, the CIB that the shadow `name` was copied from, so that the shadow's changes can be calculated
    /// later. If `origin` is `nil`, deletes the saved copy.
    package func remember(_ origin: CIBDocument?, of name: String) throws(CommandFailure) {
        let path = originFile(of: name)
        if let origin {
            try writeFile(path, Array(origin.withoutStatus.root.formatted().utf8), mode: 0o640)
        } else {
            unlink(path)
        }
    }

    package func delete(_ name: String) throws(CommandFailure) {
        guard unlink(directory.file(of: name)) == 0 || errno == ENOENT else {
            throw CommandFailure(
                .cannotCreate, SystemCallFailure.latest("cannot remove \(directory.file(of: name))").description)
        }
        unlink(originFile(of: name))
    }
}

/// Copies the live CIB to a shadow CIB, and back.
package struct ShadowTransfer {
    private let session: Session

    package init(_ session: Session) { self.session = session }

    /// Returns the live CIB, even if a shadow CIB or a file is selected.
    package func liveDocument() throws(CommandFailure) -> CIBDocument {
        try session.connection(to: shadowOriginSource).document()
    }

    /// Where new shadow CIBs are copied from. This is the live cluster, except that the Pacemaker-compatible tools
    /// honor `CIB_file`.
    private var shadowOriginSource: CIBSource {
        guard session.isPacemakerTool, let path = session.environment["CIB_file"], !path.isEmpty else {
            return .cluster
        }
        return .file(path)
    }

    /// Creates a shadow CIB from `document`, or from the live CIB.
    ///
    /// - Throws: `.cannotCreate` if it already exists and `replacing` is false.
    package func create(_ name: String, of document: CIBDocument? = nil, replacing: Bool) throws(CommandFailure) {
        guard replacing || !session.shadows.has(name) else {
            throw CommandFailure(
                .cannotCreate, "shadow CIB \"\(name)\" already exists",
                advice: "To replace it, use --force.")
        }
        if let document { return try session.shadows.write(document, to: name, from: nil) }
        let source = try liveDocument()
        try session.shadows.write(source, to: name, from: source)
    }

    /// Replaces the live configuration with that of a shadow CIB, overwriting any changes made in the meantime.
    ///
    /// - Parameter withStatus: Whether to replace the whole CIB, including the status section. In that case, the
    ///   shadow's version must not be older than the live CIB's.
    package func replaceLiveCIB(_ name: String, withStatus: Bool) throws(CommandFailure) {
        let document = try session.shadows.read(name)
        let element = withStatus ? document.root : document.configuration
        session.options.place = shadowOriginSource
        try session.editor.store(.replace(element, in: .document))
        try session.shadows.remember(liveDocument(), of: name)
    }

    /// Returns the differences between the whole live CIB and a shadow CIB.
    package func changes(ofShadow name: String) throws(CommandFailure) -> CIBPatch {
        CIBPatch(from: try liveDocument(), to: try session.shadows.read(name))
    }
}

extension XMLElement {
    /// A CIB without its status section.
    package var withoutStatus: XMLElement {
        var copy = self
        copy.removeChildren { $0.name == "status" }
        return copy
    }
}
