internal import CIB
internal import JSONText
internal import XMLTree

/// Reads and writes the body of `POST /v1/cib/changes`.
enum CIBChangeBody {
    /// The maximum number of operations in one change.
    static let operationLimit = 100_000

    static func read(_ body: [UInt8]) throws(RouteFailure) -> ClientRequest {
        let json = try JSON(requestBody: body)
        guard let list = json["operations"]?.array, !list.isEmpty, list.count <= operationLimit else {
            throw .invalid("\"operations\" is missing or invalid: expected a list of 1 to \(operationLimit) edits")
        }
        var version: CIBVersion?
        if let expected = json["expected_version"], expected != .null {
            version = expected.string.flatMap { CIBVersion($0) }
            if version == nil { throw .invalid("\"expected_version\": expected a CIB version such as \"0.12.3\"") }
        }
        var operations: [CIBOperation] = []
        for (index, edit) in list.enumerated() {
            do { operations.append(try operation(edit)) } catch {
                throw RouteFailure(error.status, error.code, "operations[\(index)]: \(error.message)")
            }
        }
        return .changeCIB(operations, expectedVersion: version)
    }

    /// Reads the body of `POST /v1/fencing/register`.
    static func readRegistration(_ body: [UInt8]) throws(RouteFailure) -> ClientRequest {
        .registerFencing(try element(try JSON(requestBody: body)))
    }

    private static func operation(_ edit: JSON) throws(RouteFailure) -> CIBOperation {
        let creates = edit["allow_create"]?.bool ?? false
        switch edit["op"]?.string {
        case "create": return .create(try element(edit), in: try scope(edit))
        case "modify": return .modify(try element(edit), in: try scope(edit), allowsCreation: creates)
        case "replace": return .replace(try element(edit), in: try scope(edit), allowsCreation: creates)
        case "delete":
            if edit["xml"] == nil, let xpath = edit["xpath"]?.string {
                return .deleteMatching(xpath: xpath, all: edit["all"]?.bool ?? false)
            }
            return .delete(try element(edit), in: try scope(edit))
        case "patch":
            let patch = try element(edit)
            do { return .patch(try CIBPatch(patch)) } catch { throw .invalid(error.description) }
        case "erase": return .erase
        case "bump": return .bump
        case "upgrade": return .upgrade(to: edit["schema"]?.string)
        case let other:
            throw .invalid(
                "op \"\(other ?? "")\": expected create, modify, replace, delete, patch, erase, bump or upgrade")
        }
    }

    static func json(_ operations: [CIBOperation], expectedVersion: CIBVersion?) -> JSON {
        .object([
            "expected_version": expectedVersion.map { .string($0.description) },
            "operations": .array(operations.map(json)),
        ])
    }

    private static func json(_ operation: CIBOperation) -> JSON {
        switch operation {
        case .create(let element, let scope): json("create", element, scope)
        case .modify(let element, let scope, let creates): json("modify", element, scope, creates)
        case .replace(let element, let scope, let creates): json("replace", element, scope, creates)
        case .delete(let element, let scope): json("delete", element, scope)
        case .deleteMatching(let xpath, let all):
            .object(["op": .string("delete"), "xpath": .string(xpath), "all": all ? .bool(true) : nil])
        case .erase: .object(["op": .string("erase")])
        case .bump: .object(["op": .string("bump")])
        case .upgrade(let schema): .object(["op": .string("upgrade"), "schema": schema.map(JSON.string)])
        case .patch(let patch): json("patch", patch.xml, .document)
        }
    }

    private static func json(_ name: String, _ element: XMLElement, _ scope: CIBScope, _ creates: Bool = false) -> JSON
    {
        var (section, xpath): (JSON?, JSON?)
        if case .section(let name) = scope { section = .string(name.rawValue) }
        if case .xpath(let expression) = scope { xpath = .string(expression) }
        return .object([
            "op": .string(name), "xml": .string(element.compact()), "section": section, "xpath": xpath,
            "allow_create": creates ? .bool(true) : nil,
        ])
    }

    private static func element(_ edit: JSON) throws(RouteFailure) -> XMLElement {
        guard let text = edit["xml"]?.string else { throw .invalid("\"xml\" is missing") }
        do { return try XMLElement(parsingUntrusted: Array(text.utf8)) } catch {
            throw .invalid("\"xml\" is not valid XML: \(error)")
        }
    }

    private static func scope(_ edit: JSON) throws(RouteFailure) -> CIBScope {
        if let xpath = edit["xpath"]?.string { return .xpath(xpath) }
        guard let name = edit["section"]?.string else { return .document }
        guard let section = CIBSection(rawValue: name) else {
            let names = CIBSection.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid("section \"\(name)\": expected \(names)")
        }
        return .section(section)
    }
}
