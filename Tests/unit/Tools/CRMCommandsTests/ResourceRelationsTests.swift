import CIB
import Testing

/// `crm_resource --constraints` must print the same as in Pacemaker 2.1.5.
@Suite struct ResourceRelationsTests {
    private static let configuration = """
        <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
        <crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints>
        <rsc_location id="l1" rsc="a" node="n1" score="5"/>
        <rsc_location id="l2" node="n2" score="20"><resource_set id="l2-0"><resource_ref id="a"/><resource_ref id="b"/>
        </resource_set></rsc_location>
        <rsc_location id="l3" rsc-pattern="^[ab]$" node="n1" score="3"/>
        <rsc_colocation id="k1" score="10"><resource_set id="k1-0" sequential="false"><resource_ref id="a"/>
        <resource_ref id="b"/></resource_set><resource_set id="k1-1" role="Promoted"><resource_ref id="c"/></resource_set>
        </rsc_colocation>
        <rsc_colocation id="k2" score="11"><resource_set id="k2-0"><resource_ref id="a"/><resource_ref id="b"/>
        </resource_set></rsc_colocation></constraints></configuration><status/></cib>
        """

    @Test(arguments: [
        (
            "a",
            """
            Locations:
              * Node n1 (score=3, id=l3, rsc=a)
              * Node n2 (score=20, id=l2, rsc=a)
              * Node n1 (score=5, id=l1, rsc=a)
            Resources colocated with a:
              * b (score=11, id=k2-0)
                * Locations:
                  * Node n1 (score=3, id=l3, rsc=b)
                  * Node n2 (score=20, id=l2, rsc=b)
            Resources a is colocated with:
              * c (score=10, with role=Promoted, id=k1)

            """
        ),
        (
            "c",
            """
            Resources colocated with c:
              * a (score=10, needs role=Promoted, id=k1)
                * Locations:
                  * Node n1 (score=3, id=l3, rsc=a)
                  * Node n2 (score=20, id=l2, rsc=a)
                  * Node n1 (score=5, id=l1, rsc=a)
              * b (score=10, needs role=Promoted, id=k1)
                * Locations:
                  * Node n1 (score=3, id=l3, rsc=b)
                  * Node n2 (score=20, id=l2, rsc=b)

            """
        ),
    ])
    func crmResourceListsEveryConstraintThatAppliesToTheResource(_ resource: String, _ expected: String) throws {
        let cluster = try TestCluster()
        cluster.stored = try CIBDocument(parsing: Array(Self.configuration.utf8))
        #expect(try run("crm_resource --constraints --resource \(resource)", on: cluster).output == expected)
    }
}
