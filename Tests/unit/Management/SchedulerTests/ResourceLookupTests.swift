import Basics
import Scheduler
import Testing
import XMLTree

@Suite struct ResourceLookupTests {
    @Test func indexFindsWhatASearchFinds() throws {
        func primitive(_ id: String) -> String { "<primitive id='\(id)' class='ocf' provider='p' type='T'/>" }
        let cib = try XMLElement(
            parsing: """
                <cib><configuration><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
                  \(primitive("web"))
                  <group id="shop">\(primitive("ip"))\(primitive("app"))</group>
                  <clone id="all"><group id="pair">\(primitive("ping"))\(primitive("disk"))</group></clone>
                </resources></configuration><status/></cib>
                """)
        let status = readClusterStatus(SchedulerInput(cib: cib, now: WallTime(seconds: 0)))
        let counts = ["web": 1, "shop": 1, "app": 1, "all": 1, "pair": 2, "ping": 2, "disk:1": 1, "other": 0]
        for (name, count) in counts {
            let found = status.resources(named: name)
            #expect(found == status.resources.flatMap { $0.find(name) } && found.count == count, "\(name)")
        }
    }
}
