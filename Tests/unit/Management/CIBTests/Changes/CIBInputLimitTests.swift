import Basics
import Testing
import XMLTree

@testable import CIB

/// The CIB accepts only client input that every reader can parse again at a bounded cost.
@Suite struct CIBInputLimitTests {
    private func document() throws -> CIBDocument { try ACLPermissionsTests.document("write xpath /cib") }

    /// The same for a rehearsal and for the change itself, which leaves nothing behind.
    private func refusal(_ operations: [CIBOperation]) throws -> CIBFailure? {
        var document = try document()
        let change = CIBChange(operations, isFromClient: true, origin: testOrigin)
        do { try document.apply(change) } catch {
            #expect(throws: error) { try document.rehearse(change) }
            #expect(try document == self.document())
            return error
        }
        return nil
    }

    private func patch(_ path: String, _ name: String, _ value: String) -> CIBOperation {
        .patch(CIBPatch(changes: [.modify(path: path, [.init(name, value)])]))
    }

    @Test func changeByACLUserIsRejectedIfValidationExceedsTheWorkLimit() throws {
        let expressions = (0..<2100).map { xml("<expression id='e\($0)' attribute='a' operation='defined'/>") }
        let rule = XMLElement("rule", ["id": "rule", "score": "1"], children: expressions)
        let edit = CIBOperation.create(
            XMLElement("rsc_location", ["id": "l", "rsc": "a"], children: [rule]), in: .section(.constraints))
        let change = CIBChange([edit], isFromClient: true, subject: ACLSubject(user: "u"), origin: testOrigin)
        let failure = #expect(throws: CIBFailure.self) { try document().rehearse(change) }
        #expect(failure?.message.contains("work limit for validation") == true)
    }

    @Test func queryResultMuchLargerThanTheCIBIsRejected() throws {
        let root = XMLElement("cib", ["a": String(repeating: "x", count: 3 << 20)])
        try CIBLimits.checkQueryResultSize([root, root], from: root)
        #expect(throws: CIBFailure.self) { try CIBLimits.checkQueryResultSize([root, root, root], from: root) }
    }

    @Test(arguments: ["<a b='eMARKS'/>", "<a>eMARKS</a>"])
    func longRunsOfUnicodeCombiningMarksAreRejected(template: String) throws {
        func parse(_ count: Int) throws -> XMLElement {
            try XMLElement(
                parsingUntrusted: Array(
                    template.replacing("MARKS", with: String(repeating: "&#x301;", count: count)).utf8))
        }
        _ = try parse(CombiningMarks.limit)
        #expect(throws: XMLFailure.self) { try parse(CombiningMarks.limit + 1) }
    }

    @Test func nestingDepthLimitAppliesToTheCombinedResultOfAllEdits() throws {
        let nested = (1..<40).reduce(XMLElement("a")) { inner, _ in XMLElement("a", children: [inner]) }
        let edits =
            [.create(nested, in: .section(.status))]
            + Array(repeating: CIBOperation.create(nested, in: .xpath("//a[not(*)]")), count: 2)
        #expect(try refusal(edits)?.message.contains("deeper than the CIB's limit of 100") == true)
    }

    @Test(arguments: [
        "<a/>", "<node_state uname='n1'/>", "<tickets><ticket_state id='t'><a/></ticket_state></tickets>",
        "<node_state id='9'><transient_attributes id='9'><a/></transient_attributes></node_state>",
    ])
    func statusSectionRejectsUnknownOrMalformedElements(text: String) throws {
        #expect(try refusal([.create(xml(text), in: .section(.status))])?.code == .schemaViolation)
    }

    @Test func statusSectionAcceptsTicketsAndTransientAttributes() throws {
        let ticket = CIBOperation.create(xml("<tickets><ticket_state id='t' owner='1'/></tickets>"))
        #expect(try refusal([ticket, .transientAttribute("a", "1", ofNode: "1")]) == nil)
    }

    @Test func unknownChildOrAttributeOfTheCIBRootIsRejected() throws {
        #expect(try refusal([.create(xml("<a/>"), in: .xpath("/cib"))])?.code == .schemaViolation)
        #expect(try refusal([patch("/cib", "a", "1")])?.code == .schemaViolation)
    }

    @Test(arguments: ["×", "a:b", "xmlns", String(repeating: "a", count: 256)])
    func invalidOrOverlongAttributeNamesAreRejected(name: String) throws {
        #expect(try refusal([patch("/cib/status", name, "1")])?.code == .malformed)
    }

    @Test func xmlAttributesOverTheCountOrSizeLimitsAreRejected() throws {
        #expect(
            try refusal((0...CIBLimits.attributeCount).map { patch("/cib/status", "a\($0)", "") })?.code == .malformed)
        let value = String(repeating: "x", count: CIBLimits.valueLength)
        #expect(try refusal([patch("/cib/status", "a", value + "x")])?.code == .malformed)
        #expect(
            try refusal((0..<8).map { patch("/cib/status", "a\($0)", value) })?.message.contains("size limit") == true)
    }

    @Test func cyclicOrExponentiallyExpandingIDRefsAreRejected() throws {
        func location(_ rules: String) -> CIBOperation {
            .create(xml("<rsc_location id='l' rsc='a'><rule id='top' score='1'>\(rules)</rule></rsc_location>"))
        }
        #expect(try refusal([location("<rule id-ref='top'/>")])?.message.contains("id-ref") == true)
        let doubling = (0..<20).map {
            "<rule id='r\($0)' score='1'><rule id-ref='r\($0 + 1)'/><rule id-ref='r\($0 + 1)'/></rule>"
        }
        #expect(try refusal([location(doubling.joined())])?.message.contains("size limit") == true)
    }

    @Test func validationFindsErrorsInDeeplyNestedRules() throws {
        func location(_ innermost: String) -> XMLElement {
            let rules = (0..<6).reduce(innermost) { "<rule id='r\($1)' score='1'>\($0)</rule>" }
            return xml("<rsc_location id='l' rsc='a'>\(rules)</rsc_location>")
        }
        var valid = location("<expression id='e' attribute='a' operation='defined'/>")
        #expect(try refusal([.create(valid)]) == nil)
        #expect(try refusal([.create(location("<expression id='e' attribute='a'/>"))])?.elementID == "e")
        #expect(try refusal([.create(location(""))])?.elementID == "r0")
        valid.flattenRules()
        #expect(valid.children[0].children.count == 5)
        #expect(valid.children[0].children.flatMap(\.children).allSatisfy { $0.children.isEmpty })
    }

    @Test func regexThatIsTooComplexOrHasBackReferencesIsRejected() throws {
        func location(_ pattern: String) -> CIBOperation {
            .create(xml("<rsc_location id='l' rsc-pattern='\(pattern)' node='n1' score='1'/>"))
        }
        #expect(try refusal([location("!^(a|b)[0-9]+$")]) == nil)
        #expect(try refusal([location("a{5000}")])?.message.hasPrefix("rsc-pattern exceeds") == true)
        let level = xml("<fencing-level id='f' index='1' devices='a' target-pattern='(a)\\1'/>")
        #expect(try refusal([.create(level)])?.message.contains("back reference") == true)
    }

    @Test func cibChangeWithTooManyEditsIsRejected() throws {
        func change(edits: Int) -> CIBChange {
            CIBChange(
                Array(repeating: .deleteMatching(xpath: "/cib/nothing", all: true), count: edits), isFromClient: true,
                subject: ACLSubject(user: "u"), origin: testOrigin)
        }
        try document().rehearse(change(edits: 1000))
        let failure = #expect(throws: CIBFailure.self) { try document().rehearse(change(edits: 100_000)) }
        #expect(failure?.message.contains("work limit") == true)
    }

    @Test func commentsKeepTheirPositionsThroughBinaryEncoding() throws {
        let element = xml("<a><!--1--><!--2--><b/><c/><!--3--><d><!--4--></d><!--5--></a>")
        var writer = ByteWriter()
        writer.write(element)
        var reader = ByteReader(writer.bytes[...])
        #expect(try reader.readElement() == element)
    }
}
