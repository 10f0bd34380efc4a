import Testing
import XMLTree

@Suite struct XPathWorkLimitTests {
    @Test func excessivelyExpensiveExpressionIsRejected() {
        let many = XMLElement("a", children: (0..<300).map { _ in XMLElement("b") })
        let expression = "//b" + String(repeating: "[count(//b[count(//b) > 0]) > 0]", count: 20)
        #expect(throws: XMLFailure.self) { try many.select(xpath: expression) }
    }
}
