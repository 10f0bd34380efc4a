package import XMLTree

/// Fence devices and topology levels registered at run time rather than in the CIB. They persist as long as any member
/// has them.
///
/// - Source: The behavior of `stonith_admin --register` and `--register-level` in Pacemaker 2.1.5.
package struct RegisteredFencing: Sendable, Equatable {
    /// The registrations as `primitive` and `fencing-level` elements.
    package private(set) var elements: [XMLElement] = []

    private static let countLimit = 1000
    /// The maximum total size of the serialized elements, in bytes.
    private static let sizeLimit = 1 << 20
    /// The limits on registrations, as a phrase for error messages.
    package static let limits = "the limit of \(countLimit) entries or \(sizeLimit) bytes"

    private var size = 0

    package init() {}

    /// Whether an element can be registered: a `primitive` with an ID, or a `fencing-level` with a target and an index
    /// from 1 to 9.
    package static func accepts(_ element: XMLElement) -> Bool {
        switch element.name {
        case "primitive": element.id.map { !$0.isEmpty } ?? false
        case "fencing-level":
            element["index"].flatMap { Int($0) }.map { (1...9).contains($0) } ?? false && !target(element).isEmpty
        default: false
        }
    }

    /// Registers or unregisters a fence device (`primitive`) or a topology level (`fencing-level`).
    ///
    /// - A device replaces a registered device with the same ID. A device without an agent unregisters it.
    /// - A level's devices are appended to those already registered for that level. A level without devices unregisters
    ///   it.
    ///
    /// - Returns: `false`, leaving everything unchanged, if the element is invalid or would exceed the limits.
    @discardableResult package mutating func register(_ element: XMLElement) -> Bool {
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

    /// Whether the element is valid and can be registered without exceeding the limits.
    package func hasRoom(for element: XMLElement) -> Bool {
        var copy = self
        return copy.register(element)
    }

    /// Returns the configuration with the registrations added. Devices and levels that are in the CIB take precedence.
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

    /// Returns the attributes that select a level's target.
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
    /// Returns the `primitive` element for a fence device. Its parameters have no IDs.
    ///
    /// - Parameter agent: The fence agent, or `nil` to unregister the device.
    package static func fenceDevice(
        _ id: String, agent: String?, parameters: [(name: String, value: String)] = []
    ) -> XMLElement {
        let pairs = parameters.map { XMLElement("nvpair", ["name": $0.name, "value": $0.value]) }
        return XMLElement(
            "primitive", ["id": id, "class": "stonith", "type": agent],
            children: pairs.isEmpty ? [] : [XMLElement("instance_attributes", children: pairs)])
    }
}
