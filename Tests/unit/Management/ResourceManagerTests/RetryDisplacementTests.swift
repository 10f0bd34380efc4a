import Basics
import CIB
import TestSupport
import Testing

@Suite struct RetryDisplacementTests {
    private func primitive(_ id: String, stickiness: Int = 0) -> String {
        """
        <primitive id='\(id)' class='ocf' provider='heartbeat' type='nginx'><meta_attributes id='\(id)-meta'>\
        <nvpair id='\(id)-stickiness' name='resource-stickiness' value='\(stickiness)'/></meta_attributes>\
        <operations><op id='\(id)-monitor' name='monitor' interval='60s'/></operations></primitive>
        """
    }

    /// With 17 broken resources, several share a trial run.
    @Test(arguments: sweep([("-INFINITY", 1), ("500", 1), ("-INFINITY", 17)]))
    func retriesDoNotDisplaceAHealthyResource(score: String, broken: Int) throws {
        let cluster = try pairWithWeb()
        func count(_ suffix: String) -> Int { cluster.operations.count { $0.hasSuffix(suffix) } }
        cluster.behavior = { _, id, operation in
            id.hasSuffix("app") && operation == "start" ? (1, .milliseconds(10)) : nil
        }
        let colocation = "<rsc_colocation id='c' rsc='db' with-rsc='a1-app' score='\(score)'/>"
        for number in 1...broken { try cluster.configure(1, primitive("a\(number)-app"), in: .resources) }
        try cluster.configure(1, primitive("db", stickiness: 1), in: .resources)
        try cluster.configure(1, colocation, in: .constraints)
        cluster.run(.seconds(2))
        let (stops, starts) = (count("db stop"), count("app start"))
        cluster.run(.seconds(6))
        #expect(count("db stop") == stops && count("app start") > starts)
        #expect(cluster.nodes.contains { $0.active.contains("db") })
    }
}
