package import XMLTree

extension CIBDocument {
    /// The CIB as it is written to disk. As in Pacemaker, it has no status section and `num_updates` is 0.
    package var storageForm: XMLElement {
        var element = root
        element.removeChildren { $0.name == "status" }
        element["num_updates"] = "0"
        return element
    }

    /// The MD5 digest of the whole CIB including status, used to check whether two replicas are equal.
    package var replicaDigest: String { root.replicaDigest }
}

extension XMLElement {
    fileprivate var storageDigest: String {
        var text: [UInt8] = [UInt8(ascii: " ")]
        write(to: &text, indentation: nil)
        text.append(UInt8(ascii: "\n"))
        return md5Digest(of: text)
    }

    fileprivate var replicaDigest: String {
        var text: [UInt8] = []
        write(to: &text, indentation: nil)
        return md5Digest(of: text)
    }
}

/// Returns the hexadecimal MD5 digest of a CIB without its origin attributes, as printed by `cibadmin
/// --md5-sum-versioned`.
///
/// - Source: The behavior of Pacemaker 2.1.5.
package func versionedDigest(of root: XMLElement) -> String { root.withoutOrigins.replicaDigest }

extension XMLElement {
    fileprivate var withoutOrigins: XMLElement {
        let origins = ["crm-debug-origin", "cib-last-written", "update-origin", "update-client", "update-user"]
        var element = self
        element.attributes.removeAll { origins.contains($0.name) }
        for index in element.children.indices { element.children[index] = element.children[index].withoutOrigins }
        return element
    }
}

/// Returns the hexadecimal MD5 digest of a stored CIB, as printed by `cibadmin --md5-sum` and kept in `cib.xml.sig`.
///
/// - Source: Determined by experiment. The input is a space, the XML without whitespace between elements, and a
///   newline.
package func storageDigest(of root: XMLElement) -> String { root.storageDigest }
