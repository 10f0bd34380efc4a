import Basics
import Testing

@Suite struct ScoreTests {
    @Test func scoreAdditionFollowsPacemakerRulesForInfinity() {
        #expect(Score.infinity + .minusInfinity == .minusInfinity)
        #expect(Score.infinity + Score(-5) == .infinity)
        #expect(Score(600_000) + Score(600_000) == .infinity)
    }

    @Test func outOfRangeScoreIsClampedToInfinity() {
        #expect(Score(Int64.max) == .infinity)
        #expect(Score(Int64.min) == .minusInfinity)
    }
}

@Suite struct InstantTests {
    @Test func instantIsFormattedAsMillisecondsWithThreeDecimals() {
        #expect(Instant(nanoseconds: 1_234_567_890).description == "1234.567")
        #expect(Instant(nanoseconds: 1_005_000).description == "1.005")
    }

    @Test func deadlineCenturiesAwayStaysInTheFuture() {
        let now = Instant.origin + .seconds(1000)
        let deadline = now + .seconds(8000 * 365 * 86400 as Int64)
        #expect(now < deadline && deadline <= deadline + .seconds(1))
        #expect(deadline - (now + .seconds(-2000)) > .seconds(200 * 365 * 86400 as Int64))
        #expect(Instant(nanoseconds: -5) + .seconds(Int64.min) < now)
    }

    @Test func hugeDurationSaturatesWhenConvertedToNanoseconds() {
        #expect(Duration.seconds(Int64.max).nanoseconds == .max)
    }
}

@Suite struct SeededGeneratorTests {
    @Test func randomGeneratorProducesAKnownValueForAFixedSeed() {
        var generator = SeededGenerator(seed: 1)
        #expect(generator.next() == 0x910A_2DEC_8902_5CC1)
        #expect(generator.shuffled([1, 2, 3, 4, 5]).sorted() == [1, 2, 3, 4, 5])
    }
}
