import Basics
import Testing
import XMLTree

@testable import CIB

/// A CIB's cache of element positions must have no visible effect, because it differs between members.
@Suite struct PositionCacheTests {
    private func state(_ node: Int, _ children: XMLElement...) -> XMLElement {
        let resources = XMLElement("lrm_resources", children: children)
        return XMLElement(
            "node_state", ["id": "\(node)"], children: [XMLElement("lrm", ["id": "\(node)"], children: [resources])])
    }

    private func edit(_ generator: inout SeededGenerator) -> CIBOperation {
        let (node, resource) = (1 + generator.below(2), "r\(generator.below(60))")
        let entry = "\(resource)_\(["last_0", "monitor_10000"][generator.below(2)])"
        let history = "/cib/status/node_state[@id='\(node)']/lrm/lrm_resources/lrm_resource[@id='\(resource)']"
        switch generator.below(40) {
        case 0: return .deleteMatching(xpath: history)
        case 1...8: return .deleteMatching(xpath: "\(history)/lrm_rsc_op[@id='\(entry)']")
        case 9: return .replace(state(node), in: .section(.status), allowsCreation: true)
        case 10: return .delete(XMLElement("lrm_resource", ["id": resource]), in: .section(.status))
        case 11: return .transientAttribute("a\(generator.below(3))", "\(generator.below(9))", ofNode: "\(node)")
        case 12: return .create(dummy("p\(generator.below(1000))"), in: .section(.resources))
        default:
            let operation = XMLElement("lrm_rsc_op", ["id": entry, "rc-code": "\(generator.below(9))"])
            let element = XMLElement("lrm_resource", ["id": resource, "type": "Dummy"], children: [operation])
            return .modify(state(node, element), in: .section(.status), allowsCreation: true)
        }
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>) func cachingElementPositionsDoesNotAffectTheResultOfCIBChanges(
        seed: UInt64
    ) throws {
        var generator = SeededGenerator(seed: seed)
        var cib = CIBDocument()
        for _ in 0..<400 {
            let change = CIBChange([edit(&generator)], origin: testOrigin)
            // The cache of a member that has just received the CIB.
            var other = try CIBDocument(cib.root)
            let outcome = Result { () throws(CIBFailure) in try cib.apply(change) }
            #expect(outcome == Result { () throws(CIBFailure) in try other.apply(change) })
            #expect(cib == other)
            let (node, resource) = ("\(1 + generator.below(2))", "r\(generator.below(60))")
            let way = [
                ("status", nil), ("node_state", node), ("lrm", nil), ("lrm_resources", nil), ("lrm_resource", resource),
            ]
            let histories = cib.status.children.first { $0.id == node }?.child("lrm")?.child("lrm_resources")
            #expect(cib.element(along: way) == histories?.children.first { $0.id == resource })
        }
        #expect(cib.status.children.count == 2)
    }

    @Test func fastPathForSimpleXPathQueriesAgreesWithFullEvaluation() throws {
        let root = xml(
            """
            <cib><status><node_state id='1'><lrm><x id='a'/><x id='b'/><x id='a'/></lrm><lrm id='c'><x id='a'/></lrm></node_state>\
            <node_state id='2'><lrm/></node_state><node_state id='1'><lrm><x id="it's"/></lrm></node_state></status></cib>
            """)
        let expressions = [
            "/cib", "/cib/status", "/cib/status/node_state[@id='1']", "/cib/status/node_state/lrm",
            "/cib/status/node_state[@id='1']/lrm/x[@id='a']", "/cib/status/node_state/lrm[@id='c']/x", "/other",
            "/cib/status/node_state[@id='2']/lrm/x", "/cib/status/node_state/lrm/x[@id=\"it's\"]", "/cib/none/x",
        ]
        for expression in expressions {
            #expect(PatchPath(xpath: expression) != nil)
            #expect(
                try root.query(xpath: expression) == root.select(xpath: expression).map { root.element(at: $0) },
                "\(expression)")
        }
        for expression in ["/", "//x", "/cib/", "/cib/*", "/cib/status | /cib", "/cib/x[1]", "/cib/@id", "cib", "/a:b"]
        {
            #expect(PatchPath(xpath: expression) == nil, "\(expression)")
        }
    }
}
