internal import CIB
internal import ToolSupport
internal import XMLTree

private let containers = ["docker", "podman", "rkt"]
/// The bundle clause in which each `port-mapping` or `storage-mapping` clause belongs.
private let mappings = ["port-mapping": "network", "storage-mapping": "storage"]
package let bundleParts = containers + ["network", "port-mapping", "storage", "storage-mapping", "meta", "primitive"]

/// Parses a `bundle` statement. The clauses after the ID may come in any order.
///
///     bundle ID [description=TEXT]
///         {docker|podman|rkt} NAME=VALUE …
///         [network NAME=VALUE … [port-mapping NAME=VALUE …] …]
///         [storage [storage-mapping NAME=VALUE …] …]
///         [meta …]
///         [primitive ID]
func parseBundle(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    var bundle = XMLElement("bundle", ["id": try reader.takeIdentifier("the ID of the new bundle")])
    if let description = reader.take(attribute: "description") { bundle["description"] = description.value }
    var members: [String] = []
    while let word = reader.next?.lowercased() {
        guard bundleParts.contains(word) else {
            throw reader.failure(
                "unexpected word", expected: list(bundleParts, last: "or"),
                advice: suggestion(for: excerpt(word), among: bundleParts))
        }
        _ = reader.take()
        switch word {
        case "primitive": members.append(try reader.take("the ID of the resource to run in the container"))
        case "meta":
            bundle.children.append(
                try parseAttributeSet(&reader, elementName: "meta_attributes", before: Set(bundleParts)))
        default:
            var part = XMLElement(word)
            while let (name, value) = reader.next.flatMap(splitPair) {
                _ = reader.take()
                part[name] = value
                try requireFewSettings(in: part, reader)
            }
            if let owner = mappings[word] {
                bundle.withChild(owner) { $0.children.append(part) }
            } else {
                bundle.withChild(word) { for attribute in part.attributes { $0[attribute.name] = attribute.value } }
                try requireFewSettings(in: bundle.child(word) ?? part, reader)
            }
        }
    }
    guard bundle.children.count(where: { containers.contains($0.name) }) == 1, members.count < 2 else {
        throw reader.failure(
            "a bundle needs exactly one container type and at most one primitive",
            expected: list(containers, last: "or"))
    }
    var statement = ConfigurationStatement(.object(.resources), bundle)
    statement.members = members
    return statement
}

private func requireFewSettings(in part: XMLElement, _ reader: WordReader) throws(CommandFailure) {
    guard part.attributes.count > SyntaxLimits.bundleSettings else { return }
    throw reader.failure("\(part.name) has more settings than the limit of \(SyntaxLimits.bundleSettings)")
}
