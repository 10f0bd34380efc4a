package import XMLTree

/// A CIB upgraded to a newer schema version.
package struct SchemaUpgrade: Sendable {
    package private(set) var root: XMLElement
    package private(set) var version: SchemaVersion
    /// Warnings about settings that were dropped or whose effect changed.
    package private(set) var warnings: [String] = []

    /// Upgrades a CIB one schema version at a time, as far as possible but not beyond `target`.
    ///
    /// The content is rewritten only when it is invalid for the next major version; otherwise only `validate-with`
    /// changes. A CIB that is invalid for its declared version is accepted if it is valid for a newer one.
    ///
    /// - Throws: `.schemaViolation` if the CIB is invalid for its declared version and all later ones.
    /// - Source: The behavior of `cibadmin --upgrade`.
    package init(_ root: XMLElement, to target: SchemaVersion = .newest) throws(CIBFailure) {
        let stated: SchemaVersion? = if case .version(let version) = DeclaredSchema(root) { version } else { nil }
        let check = SchemaCheck(root)
        guard let first = check.oldestConforming(from: stated) else {
            let version = stated ?? SchemaVersion(named: CIBDocument.defaultSchema) ?? .newest
            throw check.violation(of: version) ?? check.danglingReference(version)
                ?? CIBFailure(
                    .schemaViolation, "the CIB does not validate against any known schema", line: Int(root.line))
        }
        self.root = root
        version = first
        while version < target, let next = SchemaVersion.all.first(where: { $0 > version }), next <= target {
            guard advance(to: next) else { break }
        }
        if stated.map({ $0 < version }) ?? true { self.root["validate-with"] = version.name }
    }

    private mutating func advance(to next: SchemaVersion) -> Bool {
        if SchemaCheck(root).conforms(to: next) {
            version = next
            return true
        }
        guard next.major > version.major else { return false }
        var rewritten = root
        switch next.major {
        case 2: ACLUpgrade.rewrite(&rewritten)
        case 3: warnings += UpgradeTo3().rewrite(&rewritten)
        default: warnings += UpgradeTo4.rewrite(&rewritten)
        }
        rewritten["validate-with"] = next.name
        guard SchemaCheck(rewritten).conforms(to: next) else { return false }
        root = rewritten
        version = next
        return true
    }
}

extension CIBDocument {
    /// Returns a CIB that the scheduler can read. One that uses pacemaker-3.0 or later, or disables validation, is
    /// unchanged. An older one is upgraded to the newest pacemaker-3 schema.
    ///
    /// - Returns: The root element and the upgrade warnings.
    /// - Throws: `.schemaViolation`, with Pacemaker's wording, if the CIB cannot be upgraded.
    package static func readableForm(
        of root: XMLElement
    ) throws(CIBFailure) -> (root: XMLElement, warnings: [String]) {
        switch DeclaredSchema(root) {
        case .unchecked: return (root, [])
        case .version(let version) where version >= .oldestRead: return (root, [])
        case .version, .vague, .unknown: break
        }
        let claim = root["validate-with"] ?? "(none)"
        let upgrade: SchemaUpgrade
        do { upgrade = try SchemaUpgrade(root, to: SchemaVersion(3, 10)) } catch {
            throw CIBFailure(
                .schemaViolation,
                "Cannot upgrade configuration (claiming schema \(claim)) to at least \(SchemaVersion.oldestRead) because it "
                    + "does not validate with any schema from \(SchemaVersion(named: claim)?.name ?? "unknown") to "
                    + "\(SchemaVersion.newest): \(error.message)", line: error.line, elementID: error.elementID)
        }
        guard upgrade.version >= .oldestRead else {
            throw CIBFailure(
                .schemaViolation,
                "Cannot upgrade configuration (claiming schema \(claim)) to at least \(SchemaVersion.oldestRead) because it "
                    + "would not upgrade past \(upgrade.version)", line: Int(root.line))
        }
        return (upgrade.root, upgrade.warnings)
    }

    /// Returns the CIB in the normalized form used by the scheduler, status display and explanations. Whatever schema
    /// it was written in, it is converted to pacemaker-4 syntax, except that constraint lifetimes are kept.
    ///
    /// `validate-with` still names a version 3 schema, which covers all remaining syntax, so that older tools can read
    /// the scheduler's input.
    ///
    /// - Returns: The root element and warnings about settings that no longer have an effect.
    /// - Throws: `.schemaViolation`, like `readableForm(of:)`.
    package static func upgradedForm(
        of root: XMLElement
    ) throws(CIBFailure) -> (root: XMLElement, warnings: [String]) {
        var (result, warnings) = try readableForm(of: root)
        warnings += convertToSchema4(&result)
        return (result, warnings)
    }

    /// Returns the CIB converted to pacemaker-4 syntax as by `upgradedForm(of:)`, or unchanged if it is invalid.
    package static func upgradedRoot(of root: XMLElement) -> XMLElement { (try? upgradedForm(of: root))?.root ?? root }

    /// Converts a CIB to pacemaker-4 syntax and returns warnings about settings that no longer have an effect.
    static func convertToSchema4(_ root: inout XMLElement) -> [String] {
        if case .version(let version) = DeclaredSchema(root), version.major > 3 { return [] }
        return UpgradeTo4.rewrite(&root, keepsLifetimes: true)
    }

    /// Returns the CIB with `validate-with` raised to the oldest schema for which it is valid. Returns `nil` if the
    /// declared schema already fits, or no newer one does.
    package static func restatedSchema(of root: XMLElement) -> XMLElement? {
        guard case .version(let stated) = DeclaredSchema(root),
            let version = SchemaCheck(root).oldestConforming(from: stated), version > stated
        else { return nil }
        var result = root
        result["validate-with"] = version.name
        return result
    }
}
