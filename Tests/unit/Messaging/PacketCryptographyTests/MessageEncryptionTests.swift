import Basics
import PacketCryptography
import Replication
import Testing

/// The channel between the resource managers, with the real algorithms, on links that do not encrypt.
@Suite struct MessageEncryptionTests {
    private struct Note: ReplicatedMessage {
        let text: String
        var lifetime: MessageLifetime { .untilDelivered }
        var isPrivate: Bool { text.hasPrefix("private") }

        init(_ text: String) { self.text = text }
        init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
            text = try reader.readText()
        }
        func write(to writer: inout ByteWriter, version: ProtocolVersion) { writer.write(text) }
    }

    private final class Group {
        private var channels: [GroupChannel<Note>] = []
        private var members: [GroupMember] = []
        private var queue: [(sender: GroupMember, payload: [UInt8])] = []
        private(set) var wire: [UInt8] = []
        /// What has happened to messages, with the number of each member.
        var events: [String] = []
        var damages = false

        func join(encrypts: Bool = true) {
            let member = GroupMember(node: NodeID(UInt32(members.count + 1)), processID: 1)
            var settings = ReplicationSettings(versions: 1...1)
            (settings.payloadLimit, settings.messageLimit) = (100, 40)
            members.append(member)
            channels.append(
                GroupChannel(
                    member: member, settings: settings, cryptography: encrypts ? newMessageCryptography() : nil))
            let configuration = GroupConfiguration(
                group: .resourceManager, ring: RingID(representative: NodeID(1), sequence: UInt64(members.count)),
                members: members, joined: [], left: [])
            for index in channels.indices {
                channels[index].areLinksEncrypted = false
                perform(channels[index].groupChanged(configuration, at: .origin), index)
            }
        }

        func send(_ text: String, from number: Int) {
            perform(channels[number - 1].send(Note(text)), number - 1)
            while !queue.isEmpty {
                let sender = queue[0].sender
                var payload = queue.removeFirst().payload
                if damages, payload.first == UInt8(ascii: "F") { payload[payload.count - 1] ^= 1 }
                wire += payload
                for index in channels.indices {
                    perform(channels[index].receive(payload, from: sender, at: .origin), index)
                }
            }
        }

        private func perform(_ effects: [GroupChannel<Note>.Effect], _ index: Int) {
            for effect in effects {
                switch effect {
                case .multicast(let payload): queue.append((members[index], payload))
                case .delivered(let note, _): events.append("\(index + 1) got \(note.text)")
                case .undelivered(let note, .unencrypted): events.append("\(index + 1) kept \(note.text)")
                case .unreadable(_, let failure): events.append("\(index + 1): \(failure.message)")
                default: break
                }
            }
        }
    }

    @Test func onlyMembersCanReadAnyMessageInAnyView() {
        let group = Group()
        for count in 1...4 {
            group.join()
            // The second has the largest size.
            for text in ["ordinary", "private" + String(repeating: ".", count: 29)] {
                for sender in 1...count {
                    group.events = []
                    group.send(text, from: sender)
                    #expect(group.events == (1...count).map { "\($0) got \(text)" })
                }
            }
        }
        #expect(group.wire.firstRange(of: "ordinary".utf8) == nil && group.wire.firstRange(of: "private".utf8) == nil)
    }

    @Test func memberThatCannotDecryptGetsAllButThePrivateMessages() {
        let group = Group()
        group.join()
        group.join(encrypts: false)
        group.send("private", from: 1)
        group.send("ordinary", from: 1)
        #expect(group.events == ["1 kept private", "1 got ordinary", "2 got ordinary"])
        #expect(group.wire.firstRange(of: "private".utf8) == nil)
    }

    @Test func alteredMessageIsNotDelivered() {
        let group = Group()
        group.join()
        group.join()
        group.damages = true
        group.send("ordinary", from: 1)
        #expect(group.events == ["1 got ordinary", "2: it cannot be decrypted"])
    }

    /// Other releases must get the same results. The keys are from RFC 7748, section 6.1, and the cipher's result is test
    /// case 14 of the specification of GCM.
    @Test func algorithmsGiveThePublishedResults() {
        func bytes(_ text: String) -> [UInt8] {
            let digits: [Int] = text.compactMap(\.hexDigitValue)
            return stride(from: 0, to: digits.count, by: 2).map { (index: Int) -> UInt8 in
                UInt8(digits[index]) * 16 + UInt8(digits[index + 1])
            }
        }
        let cryptography = newMessageCryptography()
        let secret = bytes("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a")
        let peer = bytes("de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f")
        #expect(
            cryptography.publicKey(of: secret)
                == bytes("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a"))
        #expect(
            cryptography.sharedKey(secret, peer: peer, context: [7])
                == bytes("094c8ece6a9be724336dd9e3c672cc29672c19f271f8915b9fefbb19c60ee692"))
        let zeros = [UInt8](repeating: 0, count: 32)
        #expect(
            cryptography.seal(Array(zeros[..<16]), key: zeros, number: 0)
                == bytes("cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919"))
        #expect(cryptography.sharedKey(secret, peer: zeros, context: []) == nil)
        #expect(
            Set([cryptography.secretKey(0), cryptography.secretKey(1), newMessageCryptography().secretKey(0)]).count
                == 3)
    }
}
