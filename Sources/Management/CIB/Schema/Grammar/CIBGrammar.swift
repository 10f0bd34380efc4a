/// Generates the RELAX NG schema for one version of the CIB syntax.
///
/// A single template covers all versions, with `since` and `before` marking what each version added or removed.
/// References are checked separately by `ReferenceCheck`. The status section is not validated, because the cluster
/// writes it and it changes constantly.
///
/// - Source: Pacemaker Explained; Pacemaker's schemas for names, values and the versions that have them.
package struct CIBGrammar {
    let version: SchemaVersion

    package init(_ version: SchemaVersion) { self.version = version }

    /// The schema in RELAX NG's XML syntax.
    package var text: String { text(start: document) }

    /// The schema for XML that consists of a single configuration section.
    var textOfSections: String { text(start: "<choice>\(sections.map { "<ref name=\"\($0)\"/>" }.joined())</choice>") }

    private func text(start: String) -> String {
        """
        <grammar xmlns="http://relaxng.org/ns/structure/1.0"
                 datatypeLibrary="http://www.w3.org/2001/XMLSchema-datatypes">
        <start>\(start)</start>
        \(configuration)
        \(types)
        \(nameValueSets)
        \(rules)
        \(resources)
        \(bundles)
        \(constraints)
        \(nodesAndFencing)
        \(accessRules)
        \(tagsAndAlerts)
        </grammar>
        """
    }

    /// Returns `text` if this grammar's version is `major.minor` or later, and otherwise an empty string.
    func since(_ major: Int, _ minor: Int, _ text: String) -> String {
        version >= SchemaVersion(major, minor) ? text : ""
    }

    /// Returns `text` if this grammar's version is older than `major.minor`, and otherwise an empty string.
    func before(_ major: Int, _ minor: Int, _ text: String) -> String {
        version < SchemaVersion(major, minor) ? text : ""
    }

    func optional(_ attributes: String...) -> String {
        attributes.map { "<optional><attribute name=\"\($0)\"/></optional>" }.joined()
    }

    func values(_ values: [String]) -> String {
        "<choice>" + values.map { "<value>\($0)</value>" }.joined() + "</choice>"
    }

    /// Returns the pattern for a `name` attribute with any value except these.
    func nameExcept(_ names: [String]) -> String {
        "<attribute name=\"name\"><data type=\"string\"><except>" + values(names) + "</except></data></attribute>"
    }

    private var document: String {
        """
        <element name="cib">
          <attribute name="epoch"><ref name="count"/></attribute>
          <attribute name="num_updates"><ref name="count"/></attribute>
          <attribute name="admin_epoch"><ref name="count"/></attribute>
          \(optional("validate-with", "crm_feature_set", "cib-last-written", "dc-uuid"))
          \(since(1, 2, optional("update-origin", "update-client", "update-user", "execution-date")))
          <optional><attribute name="have-quorum"><ref name="flag"/></attribute></optional>
          <optional><attribute name="no-quorum-panic"><ref name="flag"/></attribute></optional>
          <optional><attribute name="remote-tls-port"><ref name="count"/></attribute></optional>
          <optional><attribute name="remote-clear-port"><ref name="count"/></attribute></optional>
          <ref name="configuration"/>
          <optional><element name="status"><empty/></element></optional>
        </element>
        """
    }

    private static let requiredSections = ["crm_config", "nodes", "resources", "constraints"]

    /// The names of the configuration sections. The grammar has a definition for each.
    private var sections: [String] {
        var names = Self.requiredSections + ["rsc_defaults", "op_defaults"]
        if version >= SchemaVersion(1, 2) { names += ["fencing-topology", "acls"] }
        if version >= SchemaVersion(1, 3) { names.append("tags") }
        if version >= SchemaVersion(2, 5) { names.append("alerts") }
        return names
    }

    private var configuration: String {
        let references = sections.map { name in
            let reference = "<ref name=\"\(name)\"/>"
            return Self.requiredSections.contains(name) ? reference : "<optional>\(reference)</optional>"
        }
        return """
            <define name="configuration">
              <element name="configuration"><interleave>\(references.joined())</interleave></element>
            </define>
            <define name="crm_config">
              <element name="crm_config">
                <zeroOrMore><element name="cluster_property_set"><ref name="cluster-values"/></element></zeroOrMore>
              </element>
            </define>
            <define name="rsc_defaults"><element name="rsc_defaults"><ref name="resource-defaults"/></element></define>
            <define name="op_defaults"><element name="op_defaults"><ref name="operation-defaults"/></element></define>
            """
    }

    private var types: String {
        """
        <define name="count"><data type="nonNegativeInteger"/></define>
        <define name="flag"><data type="boolean"/></define>
        <define name="id"><attribute name="id"><data type="ID"/></attribute></define>
        <define name="id-ref"><attribute name="id-ref"><data type="NCName"/></attribute></define>
        <define name="reference"><attribute name="id"><data type="NCName"/></attribute></define>
        <define name="description">\(optional("description"))</define>
        <define name="score">
          <attribute name="score">
            <choice>
              <data type="integer"/>
              <value>INFINITY</value><value>+INFINITY</value><value>-INFINITY</value>
            </choice>
          </attribute>
        </define>
        <define name="role-name">
          <choice>
            <value>Stopped</value><value>Started</value><value>Master</value><value>Slave</value>
            \(since(3, 7, "<value>Promoted</value><value>Unpromoted</value>"))
          </choice>
        </define>
        """
    }
}
