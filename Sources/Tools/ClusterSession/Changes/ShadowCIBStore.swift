package import CIB
package import ClusterClient
internal import ClusterConfiguration
package import CommandLineSupport
internal import Glibc
internal import ToolReports
package import XMLTree

/// Copies of the CIB that people try changes on before they commit them.
package struct ShadowCIBStore {
    package let directory: ShadowDirectory

    init(_ directory: ShadowDirectory) { self.directory = directory }

    /// The names of all copies, sorted.
    package var names: [String] {
        directoryEntries(directory.path).filter { $0.hasPrefix("shadow.") }.map { String($0.dropFirst(7)) }
    }

    package func has(_ name: String) -> Bool { fileExists(directory.file(of: name)) }

    /// The file of a copy that is there.
    ///
    /// - Throws: `.noSuchObject`: what was meant for a copy must never reach the cluster instead.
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

    /// The configuration that a copy was made from; `nil` when that is not known.
    package func origin(of name: String) -> CIBDocument? {
        guard let text = try? readFile(originFile(of: name)) else { return nil }
        return try? CIBDocument(parsing: text)
    }

    /// Beside the copy, where neither we nor other programs take it for one.
    private func originFile(of name: String) -> String { "\(directory.path)/.origin.\(name)" }

    /// - Parameter origin: the cluster's document that it comes from; `nil` when it comes from elsewhere.
    package func write(_ document: CIBDocument, to name: String, from origin: CIBDocument?) throws(CommandFailure) {
        guard !name.isEmpty, !name.contains("/") else {
            throw .usage("\"\(name)\" is not a valid shadow CIB name")
        }
        try makeDirectory(directory.path)
        try writeFile(directory.file(of: name), Array(document.root.formatted().utf8), mode: 0o640)
        try remember(origin, of: name)
    }

    /// Notes what the cluster had when it and the copy were the same.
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
            throw CommandFailure(.cannotCreate, "cannot remove \(directory.file(of: name)): \(systemError())")
        }
        unlink(originFile(of: name))
    }
}

extension Session {
    package var shadows: ShadowCIBStore {
        ShadowCIBStore(ShadowDirectory(system: NodeDirectory(root: root).shadows) { environment[$0] })
    }

    /// The present CIB of the cluster, whatever place was chosen.
    package func clusterDocument() throws(CommandFailure) -> CIBDocument {
        try connection(to: originalPlace).document()
    }

    /// What copies are copies of: the cluster's document, or to programs of the incumbents the file that stands for it.
    private var originalPlace: CIBSource {
        guard !commandLine.isEmpty, let path = environment["CIB_file"], !path.isEmpty else { return .cluster }
        return .file(path)
    }

    /// Makes a copy of the cluster's configuration.
    ///
    /// - Throws: `.cannotCreate` when it is there already and is not to be replaced.
    package func makeShadow(_ name: String, of document: CIBDocument? = nil, replacing: Bool) throws(CommandFailure) {
        guard replacing || !shadows.has(name) else {
            throw CommandFailure(
                .cannotCreate, "shadow CIB \"\(name)\" already exists",
                advice: "To replace it, use --force.")
        }
        if let document { return try shadows.write(document, to: name, from: nil) }
        let source = try clusterDocument()
        try shadows.write(source, to: name, from: source)
    }

    /// Puts a copy in the place of the cluster's document, or of its configuration, whatever has changed there since.
    ///
    /// - Parameter withStatus: whether the whole document is put there, which must then not be older than the present one.
    package func putShadow(_ name: String, withStatus: Bool) throws(CommandFailure) {
        let document = try shadows.read(name)
        let element = withStatus ? document.root : document.configuration
        options.place = originalPlace
        try store(.replace(element, in: .document))
        try shadows.remember(clusterDocument(), of: name)
    }

    /// What a copy would change in the cluster's whole document.
    package func changes(ofShadow name: String) throws(CommandFailure) -> CIBPatch {
        CIBPatch(from: try clusterDocument(), to: try shadows.read(name))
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
