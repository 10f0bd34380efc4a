import Basics
import CIBReading
import Testing
import XMLTree

@Suite struct ConfigurationReaderTests {
    private func reader(_ sections: String) throws -> ConfigurationReader {
        let nodes = "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>"
        return ConfigurationReader(try XMLElement(parsing: "<configuration>\(nodes)\(sections)</configuration>"))
    }

    private func set(_ kind: String, _ name: String, _ value: String, _ attributes: String = "", rule: String = "")
        -> String
    {
        "<\(kind) \(attributes)>\(rule)<nvpair name='\(name)' value='\(value)'/></\(kind)>"
    }

    @Test func bootstrapOptionsPrecedeAllOthers() throws {
        let sets =
            set("cluster_property_set", "stonith-enabled", "false", "id='cib-bootstrap-options'")
            + set("cluster_property_set", "stonith-enabled", "true", "score='5'")
        #expect(try !reader("<crm_config>\(sets)</crm_config>").isFencingEnabled)
    }

    @Test func primitiveInheritsFromItsGroupAndHasParametersByNode() throws {
        let rule = "<rule id='r'><expression id='e' attribute='#uname' operation='eq' value='n1'/></rule>"
        let reader = try reader(
            """
            <resources><group id='g'>\(set("meta_attributes", "target-role", "Stopped"))<primitive id='p'>
            \(set("instance_attributes", "ip", "near", "score='2'", rule: rule))\(set("instance_attributes", "ip", "far"))
            </primitive></group></resources>
            """)
        let primitive = try #require(reader.primitives().first)
        #expect(primitive.isDisabled)
        #expect(["n1", "n2"].map { reader.parameters(of: primitive, on: $0).map(\.value) } == [["near"], ["far"]])
    }

    @Test(arguments: [
        "<rsc_location rsc='g' node='N2' score='-1'/>", "<rsc_location rsc='tag' node='n2' score='-INFINITY'/>",
        "<rsc_location node='n2' score='-1'><resource_set><resource_ref id='p'/></resource_set></rsc_location>",
        """
        <rsc_location rsc-pattern='^(g)$'><rule id='r' score='-1'>
        <expression id='e' attribute='#id' operation='eq' value='2'/></rule></rsc_location>
        """,
    ])
    func locationConstraintsBanAPrimitive(constraint: String) throws {
        let reader = try reader(
            """
            <resources><group id='g'><primitive id='p'/></group></resources><tags><tag id='tag'><obj_ref id='p'/></tag></tags>
            <constraints>\(constraint)<rsc_location rsc='p' node='n1' score='-1' role='Promoted'/></constraints>
            """)
        #expect(reader.bannedNodes(of: try #require(reader.primitives().first)) == ["n2"])
    }

    @Test func ruleThatContainsItselfIsFalse() throws {
        let rule = "<rule id='r' boolean-op='or'><rule id-ref='r'/><rule id-ref='r'/></rule>"
        #expect(
            try reader("<crm_config>\(set("cluster_property_set", "a", "1", rule: rule))</crm_config>").options == [:])
    }
}
