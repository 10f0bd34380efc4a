internal import APIClient
internal import APIMessages
internal import Basics
internal import CIB
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport
internal import XMLTree

/// The reason why the input CIB could not be read.
struct InputFailure: Error, Equatable {
    var message: String
    var exit: ExitCode
}

/// Reads the CIB from the given source, decompressing it if necessary.
func readInput(_ source: SimulateOptions.Source) throws(InputFailure) -> XMLElement {
    let (place, bytes, facts) = try readBytes(source)
    var document: XMLElement
    do throws(XMLFailure) {
        document = try XMLElement(parsing: bytes)
    } catch {
        throw InputFailure(message: "Could not read input XML: \(place): \(error)", exit: .dataError)
    }
    guard document.name == "cib" else {
        throw InputFailure(
            message: "Could not read input XML: \(place): line \(document.line): expected a cib element, found "
                + Excerpt.of(document.name), exit: .dataError)
    }
    if document.child("status") == nil { document.children.append(XMLElement("status")) }
    if case .unknown(let name) = DeclaredSchema(document) {
        throw InputFailure(message: "\(place): unknown schema \"\(Excerpt.of(name))\"", exit: .configuration)
    }
    do throws(CIBFailure) {
        if source.path != nil { try CIBLimits.check(cib: document) }
        var (root, warnings) = try CIBDocument.readableForm(of: document)
        do throws(CIBFailure) {
            warnings += try CIBDocument(root).validate().map(\.message)
        } catch {
            // Also accept syntax from a newer schema in a CIB that declares an older one.
            guard let restated = CIBDocument.restatedSchema(of: root) else { throw error }
            root = restated
        }
        warnings += try CIBDocument.upgradedForm(of: root).warnings
        for warning in warnings { complain(Excerpt.ofMessage(warning)) }
        guard let facts else { return root }
        // The DC's own input, so that the plan is the DC's, and `--save-input` reproduces it.
        return ClusterPicture(try CIBDocument(root), facts).schedulerCIB(at: CivilClock(local: .now()))
    } catch {
        throw InputFailure(message: "\(place): \(error)", exit: .configuration)
    }
}

extension SimulateOptions.Source {
    /// The file that contains the CIB, or `nil` for the running cluster. The environment can replace the live CIB with
    /// a file or a shadow CIB.
    var path: String? {
        guard case .live = self else {
            if case .file(let file) = self { return file }
            return nil
        }
        let environment = { (name: String) in getenv(name).map { String(cString: $0) } }
        switch CIBSource(environment: environment) {
        case .cluster: return nil
        case .file(let file): return file
        case .shadow(let name):
            let node = NodeDirectory(root: environment("LOCKSTEP_ROOT"))
            return ShadowDirectory(system: node.shadows, environment: environment).file(of: name)
        }
    }
}

private func readBytes(
    _ source: SimulateOptions.Source
) throws(InputFailure) -> (place: String, bytes: [UInt8], facts: ControllerFacts?) {
    guard let path = source.path else { return try readLive() }
    do { return (inputName(path), try readDecompressedFile(path), nil) } catch {
        throw InputFailure(message: "Could not read input XML: \(error)", exit: .dataError)
    }
}

private func readLive() throws(InputFailure) -> (place: String, bytes: [UInt8], facts: ControllerFacts?) {
    let root = getenv("LOCKSTEP_ROOT").map { String(cString: $0) }
    let client = NodeClient(socketPath: NodeDirectory(root: root).socket, clientName: "crm_simulate")
    do throws(RequestFailure) {
        return ("the running cluster", try client.xml(), try client.status().facts)
    } catch {
        throw InputFailure(
            message: "CIB query failed: \(error)",
            exit: error.code == .forbidden ? .insufficientPrivileges : .disconnected)
    }
}
