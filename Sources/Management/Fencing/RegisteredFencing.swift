package import XMLTree

/// Fence devices and levels that somebody has registered beside the configuration: they last as long as a member knows them.
///
/// - Source: behaviour of `stonith_admin --register` and `--register-level` of Pacemaker 2.1.5.
package struct RegisteredFencing: Sendable, Equatable {
    /// As the configuration would have them: `primitive` and `fencing-level`.
    package private(set) var elements: [XMLElement] = []

    private static let countLimit = 1000
    /// Of all elements as text, in bytes.
    private static let sizeLimit = 1 << 20
    /// For messages.
    package static let limits = "the limit of \(countLimit) entries or \(sizeLimit) bytes"

    private var size = 0

    package init() {}

    /// Whether an element can be meant for `take`.
    package static func accepts(_ element: XMLElement) -> Bool {
        switch element.name {
        case "primitive": element.id.map { !$0.isEmpty } ?? false
        case "fencing-level":
            element["index"].flatMap { Int($0) }.map { (1...9).contains($0) } ?? false && !target(element).isEmpty
        default: false
        }
    }

    /// Takes a device, in place of one that has its id, or a level, whose devices come behind those that are there. A device without an
    /// agent, or a level without devices, is one that shall be forgotten.
    ///
    /// - Returns: `false`, and nothing changes, when the element is not accepted or would exceed the limits.
    @discardableResult package mutating func take(_ element: XMLElement) -> Bool {
        guard Self.accepts(element) else { return false }
        var element = element
        let former = elements.firstIndex { Self.isSame($0, element) }
        if element.name == "fencing-level", let added = Self.devices(element), let former {
            let known = Self.devices(elements[former]) ?? []
            let names = Set(known)
            element["devices"] = (known + added.filter { !names.contains($0) }).joined(separator: ",")
        }
        let isRemoval = element.name == "primitive" ? element["type"] == nil : element["devices"] == nil
        let (added, removed) = (element.compact().utf8.count, former.map { elements[$0].compact().utf8.count } ?? 0)
        let newSize = size - removed + (isRemoval ? 0 : added)
        guard added <= Self.sizeLimit, newSize <= Self.sizeLimit,
            isRemoval || former != nil || elements.count < Self.countLimit
        else { return false }
        size = newSize
        if let former { elements.remove(at: former) }
        if !isRemoval { elements.append(element) }
        return true
    }

    /// Whether `take` would take the element.
    package func hasRoom(for element: XMLElement) -> Bool {
        var copy = self
        return copy.take(element)
    }

    /// The configuration with them. A device or a level that it has itself is the one that counts.
    package func added(to configuration: XMLElement) -> XMLElement {
        if elements.isEmpty { return configuration }
        var result = configuration
        for element in elements {
            let section = element.name == "primitive" ? "resources" : "fencing-topology"
            result.withChild(section) { section in
                var isKnown = false
                section.forEachDescendant { if Self.isSame($0, element) { isKnown = true } }
                if !isKnown { section.children.append(element) }
            }
        }
        return result
    }

    private static func isSame(_ one: XMLElement, _ other: XMLElement) -> Bool {
        guard one.name == other.name else { return false }
        if one.name == "primitive" { return one.id == other.id }
        return one["index"] == other["index"] && target(one) == target(other)
    }

    /// What says whom a level is for.
    private static func target(_ level: XMLElement) -> [String: String] {
        var result: [String: String] = [:]
        for name in ["target", "target-pattern", "target-attribute", "target-value"] { result[name] = level[name] }
        return result
    }

    private static func devices(_ level: XMLElement) -> [String]? {
        level["devices"]?.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
}

extension XMLElement {
    /// A fence device as the configuration would have it, without ids of its parameters.
    ///
    /// - Parameter agent: `nil` for one that shall be forgotten.
    package static func fenceDevice(
        _ id: String, agent: String?, parameters: [(name: String, value: String)] = []
    ) -> XMLElement {
        let pairs = parameters.map { XMLElement("nvpair", ["name": $0.name, "value": $0.value]) }
        return XMLElement(
            "primitive", ["id": id, "class": "stonith", "type": agent],
            children: pairs.isEmpty ? [] : [XMLElement("instance_attributes", children: pairs)])
    }
}
