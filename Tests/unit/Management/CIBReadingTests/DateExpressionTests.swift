import Basics
import Testing
import XMLTree

@testable import CIBReading

/// Wednesday 2026-03-04 12:00:00Z in the time zone UTC+1.
private let clock = CivilClock(now: WallTime(seconds: 1_772_625_600), offset: 3600)

private func evaluation(_ text: String) throws -> (DateEvaluation, Int64?) {
    let result = DateExpression(try XMLElement(parsing: text), clock: clock).evaluate()
    return (result.judgement, result.nextChange.map { $0 - clock.now.seconds })
}

@Suite struct DateExpressionTests {
    @Test(
        arguments: [
            ("operation='gt' start='2026-03-04 11:59:59Z'", DateEvaluation.within, nil),
            ("operation='gt' start='2026-03-04 12:00:00Z'", .before, 1),
            ("operation='lt' end='2026-03-04 12:00:10Z'", .within, 10), ("operation='lt' end='2026-063'", .after, nil),
            ("start='2026-03-04 13:00:00'", .within, nil), ("start='2026-03-04 12:00:05Z'", .before, 5),
            ("end='2026-03-04 12:00:00Z'", .within, 1), ("end='2026-03-04 11:59:59Z'", .after, nil),
            ("operation='in_range'", .malformed, nil), ("operation='gt' start='soon'", .malformed, nil),
            ("operation='lt'", .malformed, nil), ("operation='odd' start='2026'", .malformed, nil),
            ("start='2026-03-04' end='late'", .malformed, nil),
        ] as [(String, DateEvaluation, Int64?)])
    func dateRangeYieldsTheExpectedResultAndNextChangeTime(
        _ attributes: String, _ judgement: DateEvaluation, _ change: Int64?
    ) throws {
        let result = try evaluation("<date_expression id='d' \(attributes)/>")
        #expect(result.0 == judgement && result.1 == change)
    }

    @Test(arguments: [
        ("hours='13'", DateEvaluation.within), ("hours='12'", .after), ("hours='14-'", .before),
        ("hours='-13'", .within),
        ("years='2026' months='3' monthdays='1-7'", .within), ("weekdays='1-2'", .after), ("weekdays='3'", .within),
        ("yeardays='63'", .within), ("weeks='10' weekyears='2026'", .within), ("seconds='1-'", .before),
        ("minutes='x'", .malformed), ("minutes='-'", .malformed), ("minutes=''", .malformed),
    ])
    func dateSpecFieldsAreComparedWithLocalTime(_ fields: String, _ judgement: DateEvaluation) throws {
        let text = "<date_expression id='d' operation='date_spec'><date_spec id='s' \(fields)/></date_expression>"
        #expect(try evaluation(text).0 == judgement)
    }

    @Test(arguments: [
        ("days='1'", DateEvaluation.within), ("hours='11'", .after), ("weeks='x'", .malformed),
        ("years='9999999999'", .malformed),
    ])
    func durationDeterminesTheEndOfTheDateRange(_ fields: String, _ judgement: DateEvaluation) throws {
        let text =
            "<date_expression id='d' operation='in_range' start='2026-03-04'><duration id='u' \(fields)/></date_expression>"
        #expect(try evaluation(text).0 == judgement)
    }
}

/// Fuzzes rule evaluation and the parsing of times, numbers and scores with arbitrary input.
@Suite struct RuleFuzzTests {
    @Test func randomRulesAndValuesAreEvaluatedWithoutCrashing() {
        var random = SeededGenerator(seed: 11)
        func pick(_ words: [String]) -> String { words[Int(random.next() % UInt64(words.count))] }
        let texts = [
            "", "1", "-1", "INFINITY", "-INFINITY", "+INFINITY", "99999999999999999999", "1.5", "1.2.10", "a", "%1",
            "%9x", "P1Y", "PT",
            "2026-03-04", "5-", "-5", "5-3", "soon", "9223372036854775807", "-9223372036854775808", "\u{e9}", "1e999",
            "nan",
        ]
        for _ in 0..<4000 {
            var rule = XMLElement("rule", ["id": "r", "boolean-op": pick(["and", "or", "xor", "AND"])])
            for _ in 0..<(random.next() % 4) {
                var condition = XMLElement(
                    pick(["expression", "date_expression", "rsc_expression", "op_expression", "rule", "odd"]),
                    ["id": "c"])
                for name in [
                    "attribute", "operation", "value", "type", "value-source", "start", "end", "name", "interval",
                ]
                where random.next() % 2 == 0 {
                    condition[name] = pick(
                        texts + [
                            "lt", "gte", "eq", "ne", "defined", "not_defined", "in_range", "date_spec", "gt", "version",
                            "number", "integer", "meta", "param",
                        ])
                }
                condition.children = [
                    XMLElement(
                        pick(["date_spec", "duration"]),
                        ["id": "x", "years": pick(texts), "hours": pick(texts), "weeks": pick(texts)])
                ]
                rule.children.append(condition)
            }
            var evaluator = RuleEvaluator(clock: clock, references: References(rule))
            var context = RuleContext(nodeAttributes: ["1": "1", "a": pick(texts), "": "x"])
            (context.parameters, context.meta) = (["a": "1"], ["1": "2"])
            (context.operationName, context.captures) = ("monitor", ["a", "1"])
            _ = evaluator.passes(rule, context)
            let text = pick(texts) + pick(["", "s", "ms", "us", "min", "h", " hr", "x"])
            _ = (
                TextValue.milliseconds(text), TextValue.interval(text), TextValue.score(text),
                TextValue.leadingInteger(text)
            )
            #expect(TextValue.score(text).map { abs($0.value) <= 1_000_000 } ?? true)
        }
    }
}
