import Basics
import Testing

@testable import Kronosnet

@Suite struct ReassemblyTests {
    private let packet = (0..<10_000).map { UInt8(truncatingIfNeeded: $0 / 3) }

    private func accept(
        _ fragment: Int, of count: Int, _ content: [UInt8], sequence: UInt16 = 1, _ reassembly: inout Reassembly
    ) -> [UInt8]? {
        let header = DataHeader(
            node: 1, sequence: sequence, isBroadcast: false, fragmentCount: count, fragment: fragment)
        return content.withUnsafeBytes { reassembly.accept(header, $0) }
    }

    /// Fragments of 1000 bytes, the last one shorter.
    private var fragments: [[UInt8]] {
        stride(from: 0, to: 9_500, by: 1000).map { Array(packet[$0..<min(9_500, $0 + 1000)]) }
    }

    @Test(arguments: 0..<200 as Range<UInt64>)
    func packetIsReassembledExactlyOnceFromReorderedAndDuplicatedFragments(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var reassembly = Reassembly()
        var order = Array(fragments.indices)
        if seed > 0 { order.shuffle(using: &generator) }
        var results: [[UInt8]] = []
        for index in order.dropLast() {
            for _ in 0..<(seed % 3 == 0 ? 2 : 1) {
                accept(index + 1, of: 10, fragments[index], &reassembly).map { results.append($0) }
            }
        }
        #expect(results.isEmpty)
        let last = order[9]
        #expect(accept(last + 1, of: 10, fragments[last], &reassembly) == Array(packet.prefix(9_500)))
        #expect(reassembly.count == 0)
    }

    @Test func invalidOrInconsistentFragmentsAreDropped() {
        var reassembly = Reassembly()
        #expect(accept(0, of: 0, [1], &reassembly) == nil)
        #expect(accept(0, of: 3, [1], &reassembly) == nil)
        #expect(accept(4, of: 3, [1], &reassembly) == nil)
        #expect(accept(1, of: 3, [], &reassembly) == nil)
        #expect(reassembly.count == 0)
        #expect(accept(1, of: 3, [1], &reassembly) == nil)
        #expect(accept(2, of: 2, [2], &reassembly) == nil, "another number of fragments")
        #expect(accept(3, of: 3, [3], &reassembly) == nil)
        #expect(accept(2, of: 3, [2], &reassembly) == [1, 2, 3])
    }

    @Test func reassemblyIsLimitedTo64KiBAnd32PendingPackets() {
        var reassembly = Reassembly()
        let large = [UInt8](repeating: 1, count: 60_000)
        #expect(accept(1, of: 3, large, &reassembly) == nil)
        #expect(accept(3, of: 3, large, &reassembly) == nil)
        #expect(reassembly.count == 0, "given up")
        for sequence in 1...100 as ClosedRange<UInt16> {
            _ = accept(1, of: 2, [1], sequence: sequence, &reassembly)
            #expect(reassembly.count <= 32)
        }
        #expect(accept(2, of: 2, [2], sequence: 100, &reassembly) == [1, 2])
        #expect(accept(2, of: 2, [2], sequence: 1, &reassembly) == nil, "the oldest made room")
    }
}
