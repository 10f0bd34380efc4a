package import XMLTree

extension CIBPatch {
    /// Parses a patch as written by `crm_diff`: a `diff` element in format 2.
    ///
    /// - Throws: `.patchMismatch` with the line number of the invalid part.
    package init(_ element: XMLElement) throws(CIBFailure) {
        guard element.name == "diff", element["format"] == "2" else {
            throw CIBFailure(
                .patchMismatch, "a patch must be a \"diff\" element with format=\"2\"", line: Int(element.line))
        }
        if let version = element.child("version") {
            source = try Self.version(version.child("source"))
            target = try Self.version(version.child("target"))
        }
        changes = []
        for change in element.children("change") {
            if let change = try Change(change) { changes.append(change) }
        }
    }

    private static func version(_ element: XMLElement?) throws(CIBFailure) -> CIBVersion? {
        guard let element, element["epoch"] != nil else { return nil }
        return try CIBDocument.version(of: element)
    }

    /// Returns the patch as XML with a `change-result` for each modified element, which Pacemaker clients expect.
    ///
    /// - Parameter document: The CIB after the patch was applied.
    package func xml(resultingIn document: CIBDocument) -> XMLElement {
        var patch = xml
        for index in patch.children.indices where patch.children[index]["operation"] == "modify" {
            guard let text = patch.children[index]["path"], let path = try? PatchPath(text).resolve(in: document.root)
            else { continue }
            var changed = document.root.element(at: path)
            changed.nodes = []
            changed.text = ""
            patch.children[index].children.append(XMLElement("change-result", children: [changed]))
        }
        return patch
    }

    /// The patch as a `diff` element in format 2.
    package var xml: XMLElement {
        var children: [XMLElement] = []
        if let source, let target {
            func attributes(_ name: String, _ version: CIBVersion) -> XMLElement {
                XMLElement(
                    name,
                    [
                        "admin_epoch": String(version.adminEpoch), "epoch": String(version.epoch),
                        "num_updates": String(version.updates),
                    ])
            }
            children.append(
                XMLElement("version", children: [attributes("source", source), attributes("target", target)]))
        }
        return XMLElement("diff", ["format": "2"], children: children + changes.map(\.xml))
    }
}

extension CIBPatch.Change {
    /// Parses a `change` element of a patch. Returns `nil` for a change that has no effect.
    fileprivate init?(_ element: XMLElement) throws(CIBFailure) {
        func failure(_ message: String) -> CIBFailure {
            CIBFailure(.patchMismatch, message, line: Int(element.line))
        }
        func position() throws(CIBFailure) -> Int {
            guard let text = element["position"], let value = Int(text), value >= 0 else {
                throw failure("a change in the patch has a missing or invalid position")
            }
            return value
        }
        guard let path = element["path"] else { throw failure("a change in the patch has no path") }
        switch element["operation"] {
        case "create":
            if let created = element.children.first {
                self = .create(path: path, position: try position(), created)
            } else if let comment = element.comments.first {
                self = .comment(path: path, position: try position(), comment)
            } else {
                throw failure("a create operation in the patch contains no element")
            }
        case "delete": self = .delete(path: path, position: element["position"].flatMap { Int($0) })
        case "move": self = .move(path: path, position: try position())
        case "modify":
            var attributes: [CIBPatch.Attribute] = []
            for change in element.child("change-list")?.children("change-attr") ?? [] {
                guard let name = change["name"], name.isXMLName else {
                    throw failure("a change-attr in the patch has a missing or invalid name")
                }
                switch change["operation"] {
                case "set": attributes.append(.init(name, change["value"] ?? ""))
                case "unset": attributes.append(.init(name, nil))
                case let other:
                    throw failure("unknown attribute operation \"\(other ?? "")\" in the patch: expected set or unset")
                }
            }
            guard !attributes.isEmpty else { return nil }
            self = .modify(path: path, attributes)
        case let other: throw failure("unknown operation \"\(other ?? "")\" in the patch")
        }
    }

    fileprivate var xml: XMLElement {
        switch self {
        case .create(let path, let position, let element):
            return XMLElement(
                "change", ["operation": "create", "path": path, "position": String(position)], children: [element])
        case .comment(let path, let position, let text):
            var change = XMLElement("change", ["operation": "create", "path": path, "position": String(position)])
            change.append(.comment(text))
            return change
        case .delete(let path, let position):
            return XMLElement(
                "change", ["operation": "delete", "path": path, "position": position.map { String($0) }])
        case .move(let path, let position):
            return XMLElement("change", ["operation": "move", "path": path, "position": String(position)])
        case .modify(let path, let attributes):
            let list = attributes.map { attribute in
                XMLElement(
                    "change-attr",
                    [
                        "name": attribute.name, "operation": attribute.value == nil ? "unset" : "set",
                        "value": attribute.value,
                    ])
            }
            return XMLElement(
                "change", ["operation": "modify", "path": path], children: [XMLElement("change-list", children: list)])
        }
    }
}
