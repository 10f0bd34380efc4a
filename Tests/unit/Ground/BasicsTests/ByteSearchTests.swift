import Basics
import Testing

@Suite struct ByteSearchTests {
    @Test func searchAgreesWithTheStandardLibraryOnRandomSlices() {
        var generator = SeededGenerator(seed: 1)
        func text(count: Int) -> String { (0..<count).map { _ in ["a", "b", "é"][generator.below(3)] }.joined() }
        for round in 0..<500 {
            let bytes = Array(text(count: round % 12).utf8).dropFirst(round % 3)
            let wanted = text(count: 1 + round % 5)
            #expect(bytes.firstIndex(ofText: wanted) == bytes.firstRange(of: wanted.utf8)?.lowerBound)
        }
    }

    @Test func textThatContinuesBeyondTheSliceIsNotFound() {
        let bytes = Array("outage-began".utf8)
        #expect(bytes.prefix(7).contains(text: "outage-"))
        #expect(!bytes.prefix(6).contains(text: "outage-"))
    }
}
