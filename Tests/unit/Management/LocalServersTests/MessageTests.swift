import BZip2
import Basics
import PacemakerServices
import Testing
import XMLTree

@testable import LocalServers

@Suite struct MessageTests {
    private static let root = XMLElement(
        "cib", ["epoch": "7"],
        children: (0..<6000).map { XMLElement("node", ["id": String($0), "uname": "node \($0)"]) })

    /// As the other side does: the last message brings the content.
    private func read(_ messages: [IPCMessageWriter.Message]) throws -> (MessageHeader, XMLElement)? {
        var reading = IPCMessageReader()
        var last: (MessageHeader, XMLElement)?
        for message in messages { last = try reading.read((message.head + message.rest)[...]) }
        return last
    }

    /// Whole, compressed, and in parts, as programs since 3.0.1 want it.
    @Test(arguments: [(1 << 20, false, 1), (1 << 16, false, 1), (1 << 20, true, 2)])
    func ipcMessageRoundTripsInEveryEncoding(limit: Int, inParts: Bool, count: Int) throws {
        var writing = IPCMessageWriter()
        let enclosing = [XMLElement("cib-reply", ["cib_rc": "0"]), XMLElement("cib_calldata")]
        let messages = writing.messages(
            .document(Self.root, inside: enclosing), number: 3, flags: 0x200, limit: limit, inParts: inParts)
        #expect(messages.count == count)
        #expect(messages.allSatisfy { $0.head.count + $0.rest.count <= (inParts ? 1 << 17 : limit) })
        let (header, content) = try #require(try read(messages))
        #expect(header.number == 3)
        #expect(content["cib_rc"] == "0" && content.child("cib_calldata")?.children == [Self.root])
    }

    @Test func largeIPCMessageIsHeldUntilTheACLCheckPasses() throws {
        var writing = IPCMessageWriter()
        let compressed = try #require(
            writing.messages(.element(Self.root), number: 1, flags: 0, limit: 1 << 16, inParts: false).first)
        let message = (compressed.head + compressed.rest)[...]
        let size = IPCMessageReader().textSize(with: message)
        #expect(size == Self.root.compact().utf8.count + 1)
        var gate = LargeMessageGate()
        let verdicts = [
            gate.handle([1], textSize: 1), gate.handle(message, textSize: size), gate.handle([2], textSize: 1),
        ]
        #expect(verdicts == [.open, .ask(bytes: size), .held])
        #expect(gate.permit() == [Array(message), [2]])
        #expect(gate.handle(message, textSize: size) == .open)
    }

    @Test func ipcMessageIsNotSentIfItExceedsTheSizeLimitAfterCompression() {
        var writing = IPCMessageWriter()
        let messages = writing.messages(.element(Self.root), number: 1, flags: 0, limit: 200, inParts: false)
        #expect(messages.isEmpty)
    }

    @Test func serializingTheCIBUpdatesTheSizeEstimateForIPCMessages() {
        var writing = IPCMessageWriter()
        let before = writing.documentMessageSize
        _ = writing.messages(.document(Self.root, inside: []), number: 1, flags: 0, limit: 1 << 20, inParts: false)
        #expect(writing.documentMessageSize < before)
    }

    /// Headers that lie, texts that end early, compressed data that is none, parts without a beginning: refused, and nothing else
    /// happens.
    @Test(arguments: UInt64(1)...4) func corruptedMessagesAreParsedOrRejectedWithoutCrashing(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var writing = IPCMessageWriter()
        let small = XMLElement("cib", children: Array(Self.root.children.prefix(50)))
        let good = [(1 << 20, false), (800, false), (1 << 20, true)].flatMap { limit, inParts in
            writing.messages(.element(small), number: 1, flags: 0, limit: limit, inParts: inParts).map {
                $0.head + Array($0.rest)
            }
        }
        var reading = IPCMessageReader()
        var refused = 0
        for _ in 0..<1500 {
            var bytes = good[generator.below(good.count)]
            for _ in 0...generator.below(8) {
                let place = generator.below(generator.chance(0.5) ? MessageHeader.size : bytes.count)
                bytes[place] = UInt8(truncatingIfNeeded: generator.next())
            }
            if generator.chance(0.3) { bytes.removeLast(generator.below(bytes.count)) }
            do { _ = try reading.read(bytes[...]) } catch { refused += 1 }
        }
        #expect(refused > 100)
    }
}
