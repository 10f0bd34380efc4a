internal import XMLTree

extension ConfigurationText {
    func renderPrimitive(_ element: XMLElement) -> String {
        var head = [style.keyword(element.name == "template" ? "rsc_template" : "primitive")]
        head.append(style.identifier(element.id ?? ""))
        head.append(word(element["template"].map { "@" + $0 } ?? agentName(element)))
        return joined([head.joined(separator: " ")] + renderParts(element))
    }

    func renderContainer(_ element: XMLElement) -> String {
        let head =
            [style.keyword(element.name == "master" ? "ms" : element.name), style.identifier(element.id ?? "")]
            + element.children.filter(isResource).compactMap(\.id)
        return joined([head.joined(separator: " ")] + renderParts(element))
    }

    /// Renders `bundle ID`, followed by its container, network, storage and primitive.
    func renderBundle(_ bundle: XMLElement) -> String {
        let parts = bundle.children.map { part in
            if part.name == "meta_attributes" { return renderSet("meta", part) }
            if part.name == "primitive" { return style.keyword("primitive") + " " + (part.id ?? "") }
            return ([part] + part.children).flatMap { element in
                [style.keyword(element.name)] + element.attributes.map { pair($0.name, $0.value) }
            }.joined(separator: " ")
        }
        let description = bundle["description"].map { [pair("description", $0)] } ?? []
        return joined([style.keyword("bundle") + " " + style.identifier(bundle.id ?? "")] + description + parts)
    }

    func renderNode(_ element: XMLElement) -> String {
        var head = [style.keyword("node")]
        let name = element["uname"] ?? ""
        if let id = element.id, id != name { head.append(word(id) + ":") }
        head.append(style.identifier(word(name)) + (element["type"].map { ":" + $0 } ?? ""))
        return joined([head.joined(separator: " ")] + renderParts(element))
    }

    func renderTag(_ element: XMLElement) -> String {
        let objects = element.children("obj_ref").compactMap(\.id)
        return ([style.keyword("tag"), style.identifier(element.id ?? "")] + objects).joined(separator: " ")
    }

    /// Renders `property cib-bootstrap-options: …`, with one option per line.
    func renderOptions(_ keyword: String, _ set: XMLElement) -> String {
        if let reference = set["id-ref"] { return style.keyword(keyword) + " $id-ref=" + quoted(reference) }
        return joined(
            [style.keyword(keyword) + " " + (set.id ?? "") + ":"] + set.children("rule").map(renderRule)
                + set.children("nvpair").map(renderPair))
    }

    /// Renders the fencing levels by target, omitting the targets if all nodes have the same levels.
    func renderTopology(_ topology: XMLElement) -> String {
        var targets: [(name: String, levels: [XMLElement])] = []
        var positions: [String: Int] = [:]
        for level in topology.children("fencing-level") {
            let name = levelTarget(level)
            if let index = positions[name] {
                targets[index].levels.append(level)
            } else {
                positions[name] = targets.count
                targets.append((name, [level]))
            }
        }
        let devices = targets.map { target in
            target.levels.sorted { Int($0["index"] ?? "") ?? 0 < Int($1["index"] ?? "") ?? 0 }
                .compactMap { $0["devices"].map(word) }.joined(separator: " ")
        }
        let keyword = style.keyword("fencing_topology")
        if Set(targets.map(\.name)) == Set(nodeNames.map { $0 + ":" }), Set(devices).count == 1 {
            return keyword + " " + devices[0]
        }
        return joined([keyword] + zip(targets, devices).map { word($0.name) + " " + $1 })
    }

    private func levelTarget(_ level: XMLElement) -> String {
        if let name = level["target-attribute"] { return "attr:\(name)=\(level["target-value"] ?? "")" }
        if let pattern = level["target-pattern"] { return "pattern:" + pattern }
        return (level["target"] ?? "") + ":"
    }
}
