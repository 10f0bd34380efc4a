import Basics
import Testing

@Suite struct FNV1aTests {
    /// The published test vectors.
    @Test(
        arguments: [
            ("", 0xCBF2_9CE4_8422_2325), ("a", 0xAF63_DC4C_8601_EC8C), ("foobar", 0x8594_4171_F739_67E8),
        ] as [(String, UInt64)])
    func hashMatchesThePublishedTestVectors(text: String, digest: UInt64) {
        #expect(FNV1a(text.utf8).value == digest)
    }

    @Test func integerIsHashedAsLittleEndianBytes() {
        var digest = FNV1a()
        digest.add(UInt32(0x0403_0201))
        #expect(digest.value == FNV1a([1, 2, 3, 4]).value)
    }
}
