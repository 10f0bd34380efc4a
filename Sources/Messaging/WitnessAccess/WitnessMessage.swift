package import Basics
internal import CorosyncConf
package import WitnessProtocol

/// A UDP message between a node and a witness server. See docs/how-to/witness-server.md, "Wire format".
package struct WitnessMessage: Sendable, Equatable {
    /// The reason why a server did not carry out a request. It only ever affects the text of an error.
    package enum Refusal: UInt8, Sendable, CaseIterable {
        case storageFailed = 129
        case unknownCluster
        case wrongKey
        case unreadableKey
    }

    package enum Body: Sendable, Equatable {
        case request(WitnessRequest)
        /// The record after the request, and the server's wall clock as the time since 1970.
        case reply(WitnessRecord?, clock: Duration)
        case refusal(Refusal)
    }

    /// The length of every packet. Replies are as long as requests, so a server cannot amplify an attack.
    package static let packetSize = 192
    private static let magic = Array("LSWT".utf8)
    private static let format: UInt8 = 2
    private static let idSize = 64
    private enum Kind {
        static let read: UInt8 = 1
        static let replace: UInt8 = 2
        static let reply: UInt8 = 128
    }

    /// The cluster's ID, which must satisfy `WitnessSettings.isValid(id:)`.
    package var cluster: String
    /// A random number that the reply repeats, so that an old reply cannot be replayed.
    package var nonce: UInt128
    /// A random number that the server sends with every reply, and changes when it starts or finds that the record has
    /// been lost or restored. It treats a `replace` with any other challenge as a `read`, so that delayed or replayed
    /// requests cannot make an old record look current.
    package var challenge: UInt64
    package var body: Body

    package init(cluster: String, nonce: UInt128, challenge: UInt64 = 0, body: Body) {
        self.cluster = cluster
        self.nonce = nonce
        self.challenge = challenge
        self.body = body
    }

    /// Decodes a packet without authenticating it; see `WitnessKey.hasSealed`.
    package init(packet: [UInt8]) throws(DecodingFailure) {
        var reader = ByteReader(packet[...])
        guard reader.take(Self.magic.count) == Self.magic[...] else { throw reader.failure("not a witness message") }
        guard try reader.read(UInt8.self) == Self.format else { throw reader.failure("unsupported format version") }
        let kind = try reader.read(UInt8.self)
        guard packet.count == Self.packetSize, let id = reader.take(Self.idSize) else {
            throw reader.failure("wrong packet length")
        }
        cluster = String(decoding: id.prefix { $0 != 0 }, as: UTF8.self)
        guard WitnessSettings.isValid(id: cluster) else { throw reader.failure("invalid cluster ID") }
        nonce = try reader.read()
        challenge = try reader.read()
        let (clock, first, second) = (try reader.readDuration(), try reader.readRecord(), try reader.readRecord())
        if kind == Kind.read {
            body = .request(.read)
        } else if kind == Kind.replace, let second, !second.isRestored {
            body = .request(.replace(first, with: second))
        } else if kind == Kind.reply {
            body = .reply(first, clock: clock)
        } else if let refusal = Refusal(rawValue: kind) {
            body = .refusal(refusal)
        } else {
            throw reader.failure("invalid kind of message")
        }
        guard unauthenticatedPacket.dropLast(WitnessKey.codeSize) == packet.dropLast(WitnessKey.codeSize) else {
            throw reader.failure("an unused field is not zero")
        }
    }

    /// The packet, with zeros in place of its HMAC.
    package var unauthenticatedPacket: [UInt8] {
        let (kind, clock, first, second): (UInt8, Duration, WitnessRecord?, WitnessRecord?) =
            switch body {
            case .request(.read): (Kind.read, .zero, nil, nil)
            case .request(.replace(let expected, let new)): (Kind.replace, .zero, expected, new)
            case .reply(let record, let clock): (Kind.reply, clock, record, nil)
            case .refusal(let refusal): (refusal.rawValue, .zero, nil, nil)
            }
        var writer = ByteWriter()
        writer.append(Self.magic + [Self.format, kind])
        writer.append(Array((Array(cluster.utf8) + repeatElement(0, count: Self.idSize)).prefix(Self.idSize)))
        writer.write(nonce)
        writer.write(challenge)
        writer.write(clock)
        writer.write(record: first)
        writer.write(record: second)
        return writer.bytes + repeatElement(0, count: WitnessKey.codeSize)
    }
}

extension WallTime {
    /// The time since 1970, which is how a witness reports its clock.
    package var sinceEpoch: Duration { .seconds(seconds) + .nanoseconds(nanoseconds) }
}
