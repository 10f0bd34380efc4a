package import XMLTree

/// The cluster configuration converted to current (pacemaker-4) syntax, whichever schema it was written in.
///
/// The rest of the daemon reads only this form. It therefore behaves as it would for the upgraded CIB, and never has to
/// handle legacy syntax.
package struct NormalizedConfiguration: Sendable {
    /// The normalized CIB without its status section.
    package let document: CIBDocument
    /// The normalized CIB with every `id-ref` replaced by the element that it refers to, for code that does not follow
    /// references itself.
    package let plain: CIBDocument
    /// Whether the CIB needed no conversion and contains no references, so that each section can be examined on its
    /// own.
    private let needsNoNormalization: Bool

    /// Normalizes a CIB. This runs on every configuration change.
    ///
    /// - Parameter former: The result for the previous configuration, if any. Where possible, only the parts that have
    ///   changed since then are examined.
    package init(_ original: CIBDocument, after former: NormalizedConfiguration? = nil) {
        let written = original.withoutStatus
        if let former, former.needsNoNormalization, former.document.schemaName == written.schemaName {
            var changed = written
            changed.root.withChild("configuration") { $0.omitUnchanged(in: former.document.configuration) }
            if NormalizedConfiguration(changed).needsNoNormalization {
                (document, plain, needsNoNormalization) = (written, written, true)
                return
            }
        }
        var present = written.translated
        document = present
        var (hasReferences, hasPermissions) = (false, false)
        present.root.forEachDescendant { element in
            if element["id-ref"] != nil { hasReferences = true }
            if element.name == "acl_permission" { hasPermissions = true }
        }
        needsNoNormalization = !hasReferences && !hasPermissions && present == written
        if hasReferences { ExpandedReferences.expand(&present.root) }
        plain = present
    }

    /// Returns the CIB `current`, including its status, with its configuration replaced by the normalized one.
    package func snapshot(of current: CIBDocument) -> XMLElement {
        var root = current.root
        root["validate-with"] = document.schemaName
        if let index = root.childIndex("configuration") { root.children[index] = document.configuration }
        return root
    }
}

extension CIBDocument {
    /// The CIB converted to pacemaker-4 syntax. A CIB that fails schema validation cannot go through the full upgrade,
    /// so it gets only the last step, from pacemaker-3 to pacemaker-4.
    fileprivate var translated: CIBDocument {
        var result = self
        if let present = try? Self.upgradedForm(of: root) {
            result.root = present.root
        } else {
            _ = Self.convertToSchema4(&result.root)
        }
        // Most CIBs have no legacy syntax. Return the original so that storage stays shared.
        return result == self ? self : result
    }
}
