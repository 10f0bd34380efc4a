internal import APIClient
package import APIMessages
internal import Basics
package import CIB
internal import CIBReading
internal import CorosyncConf
internal import Glibc
internal import Linux
package import ToolSupport
package import XMLTree

/// A CIB file used in place of a cluster. Changes are applied locally and written back immediately.
///
/// As in a cluster, `CIBLimits` apply to changes, so a file that exceeds one can still be queried and repaired.
package final class FileConnection: ClusterConnection {
    private let path: String
    private let origin: CIBOrigin
    private let subject: ACLSubject?
    /// What was last read. It is used again if the file still has these bytes, or is a pipe, which can be read only once.
    private var last: (bytes: [UInt8], document: CIBDocument)?

    /// Creates a connection to the CIB file at `path`.
    ///
    /// - Parameters:
    ///   - origin: The author information that changes record in the root element.
    ///   - subject: The user whose ACLs apply if the CIB enables them, or `nil` for full access.
    package init(path: String, origin: CIBOrigin, subject: ACLSubject? = nil) {
        self.path = path
        self.origin = origin
        self.subject = subject
    }

    package var isLive: Bool { false }

    package func document() throws(CommandFailure) -> CIBDocument {
        let root = try root()
        do { return try CIBDocument(root) } catch { throw CommandFailure(error) }
    }

    private func wholeDocument() throws(CommandFailure) -> CIBDocument {
        if let last, path == "-" || !File.isRegular(path) { return last.document }
        let bytes = try readFile(path)
        if let last, last.bytes == bytes { return last.document }
        do {
            let document = try CIBDocument(parsing: bytes)
            last = (bytes, document)
            return document
        } catch {
            throw CommandFailure(.dataError, "\(path): \(error)")
        }
    }

    package func root() throws(CommandFailure) -> XMLElement {
        let document = try wholeDocument()
        guard let subject, let rules = ACLPermissions(in: document, for: subject) else { return document.root }
        do { return try rules.visiblePart(of: document.root) } catch { throw CommandFailure(error) }
    }

    package func query(xpath: String) throws(CommandFailure) -> [XMLElement] {
        let root = try root()
        do { return try root.query(xpath: xpath) } catch { throw CommandFailure(error) }
    }

    package func change(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) -> CIBVersion {
        var document = try wholeDocument()
        do {
            document = try document.rehearse(
                CIBChange(operations, expectedVersion: version, subject: subject, origin: origin))
        } catch {
            throw CommandFailure(error)
        }
        let text = Array(document.root.formatted().utf8)
        try path == "-" ? writeFile(path, text, mode: nil) : overwriteFile(path, text)
        // pcs edits the stored CIB of a stopped node, which the daemon would reject with its old digest.
        if path == NodeDirectory.system.shadows + "/cib.xml" { unlink(path + ".sig") }
        return document.version
    }

    package func activity() -> NodeStatus? { nil }

    package func perform(_ request: ClientRequest) throws(CommandFailure) {
        switch request {
        case .setAttribute(let change): try setAttribute(change)
        case .cleanup: throw notRunning("resource cleanup")
        case .refresh: throw notRunning("resource refresh")
        case .fence, .checkDevice, .registerFencing: throw notRunning("fencing")
        case .confirmFenced: throw notRunning("confirming that a node is down")
        case .forgetFencing: throw notRunning("clearing the fencing history")
        case .setSecret, .shareSecrets: throw notRunning("managing secrets")
        case .shutDown, .shutDownLast: throw notRunning("stopping a node")
        default: throw notRunning("this command")
        }
    }

    private func setAttribute(_ attribute: NodeAttributeChange) throws(CommandFailure) {
        // A CIB stores neither private attributes nor dampening.
        if attribute.isPrivate || [.delay, .refresh].contains(attribute.part) { return }
        if attribute.isUtilization { throw notRunning("setting transient utilization") }
        let node = attribute.node
        let state = try RecordedNode.all(inCIB: root()).first {
            NodeName(node).matches($0.name) || $0.id == node
        }
        let entry = try query(xpath: "/cib/configuration/nodes/node").first {
            NodeName(node).matches($0["uname"]) || $0.id == node
        }
        guard attribute.lifetime == .reboot, let id = state?.id ?? entry?.id else {
            throw .noSuchObject("node \"\(node)\" is not in \(path)")
        }
        let known = RecordedNode(id: id, name: state?.name ?? entry?["uname"])
        _ = try change(
            [
                .update(node: known, allowsCreation: true),
                .transientAttribute(attribute.name, attribute.value, ofNode: id),
            ], expecting: nil)
    }

    package func followEvents(_ receive: (String) -> Bool) throws(CommandFailure) {
        throw notRunning("following events")
    }

    private func notRunning(_ what: String) -> CommandFailure { .notRunning(what, path) }
}

extension CommandFailure {
    /// Returns the error for an operation that needs a running cluster but was used on a file.
    static func notRunning(_ what: String, _ path: String) -> CommandFailure {
        CommandFailure(
            .unavailable, "\(what) requires a running cluster, but the CIB file \(path) is in use",
            advice: "To use the live cluster, omit --file and unset CIB_file and CIB_shadow.")
    }
}
