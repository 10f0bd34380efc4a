import JSONText
import Testing

@Suite struct JSONTests {
    @Test func serializedValueParsesBackUnchanged() throws {
        let value = JSON.object([
            "a": .array([.null, .bool(true), .integer(-7), .number(1.5), .string("ä\"\\\n\u{1}")]), "none": nil,
            "b": .object([:]), "c": .array([]),
        ])
        #expect(try JSON(parsing: value.text.utf8) == value)
        #expect(value.text == #"{"a":[null,true,-7,1.5,"ä\"\\\n\u0001"],"b":{},"c":[]}"#)
    }

    @Test func parserAcceptsWhitespaceEscapesAndExponents() throws {
        let value = try JSON(parsing: " { \"x\" : [ 1e3 , \"\\u00e4\\ud83d\\ude00\\/\" ] , \"z\" : 2 } \n".utf8)
        #expect(value["x"] == .array([.number(1000), .string("ä😀/")]))
        #expect(value["y"] == nil && value["x"]?.array?.count == 2)
    }

    @Test(arguments: [
        "", " ", "{", "[1", "[1,]", "{\"a\"}", "{\"a\":}", "{a:1}", "tru", "01", "-", "1.", "1e", "+1", "\"", "\"\\x\"",
        "\"\\u12\"", "\"\\ud800\"", "\"\\ud800\\u0041\"", "\"\\u+123\"", "\"\u{1}\"", "1 2", "1e999", "nulll", "1\0",
        "[true\0]", "99999999999999999999", "{\"\\u0000\":1}",
    ])
    func malformedJSONIsRejected(_ text: String) {
        #expect(throws: JSONFailure.self) { try JSON(parsing: text.utf8) }
    }

    @Test(arguments: ["{\"password\":marlin}", "{\"password\" \"marlin\"}", "\"marlin\\x\""])
    func syntaxErrorDoesNotQuoteTheText(_ text: String) throws {
        let failure = try #require(#expect(throws: JSONFailure.self) { try JSON(parsing: text.utf8) })
        #expect(!failure.description.contains("marlin") && failure.offset != nil)
    }

    @Test func invalidUTF8AndExcessiveNestingAreRejected() {
        #expect(throws: JSONFailure.self) { try JSON(parsing: [UInt8(ascii: "\""), 0xFF, UInt8(ascii: "\"")]) }
        #expect(throws: JSONFailure.self) { try JSON(parsing: Array(repeating: UInt8(ascii: "["), count: 100_000)) }
    }

    @Test func objectKeepsItsMemberOrderThroughSerializationAndParsing() throws {
        let value = JSON.object((0..<100).reversed().map { JSON.Member("m\($0)", .string("a\0b")) })
        #expect(try JSON(parsing: value.text.utf8) == value)
    }

    @Test func extremeNumbersSurviveSerializationAndParsing() throws {
        let value = JSON.array([.integer(.min), .integer(.max), .number(2), .number(1e20), .number(1_798_538_483.123)])
        #expect(try JSON(parsing: value.text.utf8) == value)
    }

    @Test func repeatedMemberNameIsRejectedOnlyInUntrustedText() throws {
        let text = #"{"a":1,"a":2}"#.utf8
        #expect(try JSON(parsing: text) == .object(["a": .integer(2)]))
        #expect(throws: JSONFailure.self) { try JSON(parsingUntrusted: text, valueLimit: 10) }
    }

    @Test func nestingIsAcceptedUpToTheDepthLimit() throws {
        func nested(_ depth: Int) -> String {
            String(repeating: "[", count: depth) + String(repeating: "]", count: depth)
        }
        #expect(try JSON(parsing: nested(JSONLimits.depth).utf8).text == nested(JSONLimits.depth))
        #expect(throws: JSONFailure.self) { try JSON(parsing: nested(JSONLimits.depth + 1).utf8) }
    }

    @Test func limitOnTheNumberOfJSONValuesIgnoresPunctuationInsideStrings() throws {
        let text = #"{"a,[": [ ], "b": ["\",{[\\", 12, {}]}"#.utf8
        #expect(try JSON(parsingUntrusted: text, valueLimit: 6)["b"]?.array?.count == 3)
        #expect(throws: JSONFailure.self) { try JSON(parsingUntrusted: text, valueLimit: 5) }
    }
}
