package import XMLTree

/// The Cluster Information Base (CIB), which holds a cluster's configuration and status.
///
/// It always has a `cib` root with a valid version, a `configuration` with its four required sections, and a `status`.
/// Copies share storage, and an edit copies only one path of the tree.
///
/// - Source: Pacemaker Explained, "Cluster-Wide Configuration".
package struct CIBDocument: Sendable, Equatable {
    /// The `cib` element. It is changed only through `apply`, which keeps the version up to date.
    package internal(set) var root: XMLElement { didSet { places = SiblingIndex() } }
    /// A cache of element positions in `root`, for fast lookups. Every change to `root` clears the cache. An edit that
    /// does not move any element must therefore save the cache and restore it afterward.
    var places = SiblingIndex()

    /// The feature set of a new CIB, which is that of Pacemaker 2.1.5.
    package static let featureSet = "3.16.1"
    /// The schema of a new CIB.
    package static let defaultSchema = "pacemaker-3.9"

    /// Creates an empty CIB at version 0.0.0 with the default schema and feature set.
    package init() {
        root = XMLElement(
            "cib",
            [
                "crm_feature_set": Self.featureSet, "validate-with": Self.defaultSchema, "epoch": "0",
                "num_updates": "0", "admin_epoch": "0",
            ],
            children: [
                XMLElement(
                    "configuration",
                    children: ["crm_config", "nodes", "resources", "constraints"].map { XMLElement($0) }),
                XMLElement("status"),
            ])
    }

    /// Creates a CIB from XML. Missing version numbers count as 0, and missing required sections are added.
    ///
    /// This does not check the schema; see `validate`.
    ///
    /// - Throws: `.badRequest` if the root is not `cib`, or `.schemaViolation` if a version attribute is not a number.
    package init(_ root: XMLElement) throws(CIBFailure) {
        guard root.name == "cib" else {
            throw CIBFailure(
                .badRequest, "the root element is \"\(root.name)\", expected \"cib\"", line: Int(root.line))
        }
        self.root = root
        _ = try Self.version(of: root)
        self.root.completeSections()
    }

    /// Parses a CIB from text; see `init(_:)`.
    package init(parsing text: [UInt8]) throws(CIBFailure) {
        let root: XMLElement
        do { root = try XMLElement(parsing: text) } catch { throw CIBFailure(error) }
        try self.init(root)
    }
}

// MARK: - Queries

extension CIBDocument {
    /// The version recorded in the root element.
    package var version: CIBVersion {
        get { (try? Self.version(of: root)) ?? .initial }
        set {
            root["epoch"] = String(newValue.epoch)
            root["num_updates"] = String(newValue.updates)
            root["admin_epoch"] = String(newValue.adminEpoch)
        }
    }

    /// The `configuration` element.
    package var configuration: XMLElement { root.child("configuration") ?? XMLElement("configuration") }

    /// The `status` element.
    package var status: XMLElement { root.child("status") ?? XMLElement("status") }

    /// Returns a section's element, or `nil` if the CIB does not have it.
    package func section(_ section: CIBSection) -> XMLElement? {
        var element: XMLElement? = root
        for name in section.path { element = element?.child(name) }
        return element
    }

    /// The schema named in `validate-with`.
    package var schemaName: String? { root["validate-with"] }

    /// Returns the elements that an XPath expression selects, in document order.
    ///
    /// - Complexity: Linear in the size of the CIB, unless the expression is a simple path of names and IDs.
    /// - Throws: `.badRequest` if the expression is invalid or does not evaluate to elements.
    package func query(xpath: String) throws(CIBFailure) -> [XMLElement] { try root.query(xpath: xpath) }

    /// The CIB with an empty status section, for writing to disk.
    package var withoutStatus: CIBDocument {
        var copy = self
        copy.root.withChild("status") { status in
            (status.attributes, status.nodes) = ([], [])
        }
        return copy
    }

    static func version(of root: XMLElement) throws(CIBFailure) -> CIBVersion {
        func number(_ name: String) throws(CIBFailure) -> UInt32 {
            guard let text = root[name] else { return 0 }
            guard let value = UInt32(text) else {
                throw CIBFailure(
                    .schemaViolation, "\(quotedSetting(name, text)) is not a number from 0 to \(UInt32.max)",
                    line: Int(root.line))
            }
            return value
        }
        return CIBVersion(
            adminEpoch: try number("admin_epoch"), epoch: try number("epoch"), updates: try number("num_updates"))
    }
}

extension XMLElement {
    /// Returns the elements that an XPath expression selects, with this element as the root.
    package func query(xpath: String, budget: WorkBudget = .unlimited) throws(CIBFailure) -> [XMLElement] {
        var budget = budget
        return try paths(matching: xpath, &budget).map { element(at: $0) }
    }

    /// Adds any required sections that are missing.
    mutating func completeSections() {
        withChild("configuration") { configuration in
            for name in ["crm_config", "nodes", "resources", "constraints"] { configuration.withChild(name) { _ in } }
        }
        withChild("status") { _ in }
    }
}
