import Testing
import XMLTree

@testable import CIB

/// A file is held to the limits of a cluster.
@Suite struct CIBFileLimitTests {
    private static func location(_ content: [XMLElement] = [], pattern: String = "a") -> XMLElement {
        XMLElement("rsc_location", ["id": "l", "rsc-pattern": pattern], children: content)
    }

    private func document(_ section: String, _ children: [XMLElement]) throws -> CIBDocument {
        var root = CIBDocument().root
        root.withChild("configuration") { $0.withChild(section) { $0.children = children } }
        return try CIBDocument(root)
    }

    private func excess(_ phrase: String) -> XMLElement {
        let rule = XMLElement("rule", ["id": "r"])
        return switch phrase {
        case "4194304 bytes": Self.location([XMLElement("rule", ["id": String(repeating: "x", count: 5_000_000)])])
        case "limit of 100":
            Self.location([(0..<200).reduce(rule) { inner, _ in XMLElement("rule", children: [inner]) }])
        case "32 levels":
            Self.location(pattern: String(repeating: "(", count: 40) + "a" + String(repeating: ")", count: 40))
        case "refers to itself": Self.location([XMLElement("rule", ["id-ref": "l"])])
        case "15000 child elements": Self.location(Array(repeating: rule, count: 15_000))
        case "30 combining marks": Self.location(pattern: "e" + String(repeating: "\u{301}", count: 31))
        default: Self.location(pattern: "a\u{1B}")
        }
    }

    @Test(arguments: [
        "4194304 bytes", "limit of 100", "32 levels", "refers to itself", "15000 child elements", "30 combining marks",
        "U+001B",
    ])
    func fileIsRefusedForTheSameReasonAsAChange(phrase: String) throws {
        let change = CIBChange([.create(excess(phrase))], isFromClient: true, origin: testOrigin)
        let refusal = try #require(#expect(throws: CIBFailure.self) { try CIBDocument().rehearse(change) })
        #expect(refusal.message.contains(phrase))
        let file = try document("constraints", [excess(phrase)])
        #expect(file.verifyAsFile().map(\.message) == [refusal.message])
        #expect(#expect(throws: CIBFailure.self) { try CIBLimits.check(cib: file.root) }?.message == refusal.message)
    }

    @Test func sectionThatAClusterHasGrownStepByStepOpensButIsNotValidatedAtOnce() throws {
        let file = try document("nodes", Array(repeating: XMLElement("node"), count: 41_000))
        try CIBLimits.checkSize(of: file.root)
        #expect(throws: CIBFailure.self) { try CIBLimits.check(cib: file.root) }
        #expect(file.verifyAsFile().first?.message.contains("nodes would have 41000 child elements") == true)
    }

    @Test func operationHistoryIsNotLimited() throws {
        var root = CIBDocument().root
        let result = XMLElement("lrm_rsc_op", ["exit-reason": "e" + String(repeating: "\u{301}", count: 31)])
        root.withChild("status") { $0.withChild("node_state") { $0.withChild("lrm") { $0.children = [result] } } }
        try CIBLimits.check(cib: root, asOneChange: true)
    }

    /// Members of another release apply it too.
    @Test func replicatedChangeIsNotSubjectToTheCheckOfCharacters() throws {
        var document = CIBDocument()
        try document.apply(
            CIBChange([.transientAttribute("a", "\u{1B}", ofNode: "1")], isFromClient: true, origin: testOrigin))
        #expect(document.status.firstDescendant(id: "status-1-a")?["value"] == "\u{1B}")
    }

    @Test(arguments: [
        ("passwd", "marlin"), ("health-check", "htp://user:marlin@host/"), ("target-role", "one\nmarlin\ntwo"),
        ("priority", String(repeating: "x", count: 100_000) + "marlin"),
    ])
    func problemQuotesNoPasswordAndOnlyTheStartOfAValue(name: String, value: String) throws {
        var primitive = xml("<primitive id='p' class='lsb' type='x'/>")
        primitive.withChild("meta_attributes", id: "m") {
            $0.children = [XMLElement("nvpair", ["id": "n", "name": name, "value": value])]
        }
        let problem = try #require(try document("resources", [primitive]).verify().first { $0.elementID == "n" })
        #expect(problem.message.hasPrefix(name) && !problem.message.contains("marlin") && problem.message.count < 300)
    }

    @Test func schemaViolationQuotesOnlyTheStartOfAValue() throws {
        let word = String(repeating: "x ", count: 100_000)
        let failure = #expect(throws: CIBFailure.self) {
            try document("resources", [XMLElement("primitive", ["id": word])]).validate()
        }
        #expect(try #require(failure).description.count < 600)
    }
}
