import AISServices
import Basics
import JSONText
import Testing

struct MembershipServiceTests {
    private let session = SessionID(node: NodeID(1), number: 1)
    private var service = MembershipService()
    private var names = ["alpha", "beta", "gamma"]
    private var ring: UInt64 = 0

    /// Forms a new ring, and returns the callbacks.
    @discardableResult private mutating func form(_ members: UInt32...) throws -> [String] {
        ring += 1
        let nodes = names.enumerated().map { NodeList.Node(id: NodeID(UInt32($0 + 1)), name: $1) }
        let quorum = QuorumView(
            isQuorate: members.count > 1, ring: RingID(representative: NodeID(1), sequence: ring),
            members: members.map { NodeID($0) }, votes: members.count, expectedVotes: 3, quorum: 2)
        var context = ServiceContext(localNode: nil, now: .origin, wallTime: Int64(ring) * 1000)
        service.membershipChanged(NodeList(clusterName: "test", configured: nodes, quorum: quorum), in: &context)
        return try context.outputs.map { try describe($0.frame) }
    }

    private mutating func call(_ operation: UInt16, _ body: [UInt8]) -> [ServerFrame] {
        var context = ServiceContext(localNode: nil, now: .origin)
        service.answer(ServiceRequest(caller: ClientKey(session, 1), operation: operation, body: body), in: &context)
        return context.outputs.map(\.frame)
    }

    @discardableResult private mutating func track(_ flags: TrackFlags, capacity: UInt8 = 0) -> [ServerFrame] {
        call(MembershipOperation.track.rawValue, [flags.rawValue, capacity, 0, 0, 0])
    }

    private mutating func lookUp(_ node: UInt8) -> AISError? {
        call(MembershipOperation.node.rawValue, [node, 0, 0, 0]).first?.error
    }

    /// Describes a view as its number, its member count, and each entry's name, change and initial view.
    private func describe(_ frame: ServerFrame) throws -> String {
        var reader = ByteReader(frame.body[...])
        var parts = ["view \(try reader.read(UInt64.self)) of \(try reader.read(UInt32.self))"]
        for _ in 0..<(try reader.read(UInt32.self)) {
            let code = try reader.read(UInt8.self)
            let change = try #require(NodeChange(rawValue: code))
            _ = try reader.read(UInt32.self)
            let name = try AISName(from: &reader)
            _ = try reader.readBytes()
            let joinTime = try reader.read(UInt64.self)
            let initialView = try reader.read(UInt64.self)
            #expect(joinTime == initialView * 1000)
            parts.append("\(name) \(change) \(initialView)")
        }
        return parts.joined(separator: ", ")
    }

    @Test mutating func nodeLookupSucceedsOnlyForCurrentClusterMembers() throws {
        #expect(lookUp(1) == .tryAgain)
        try form(1, 2)
        #expect([lookUp(1), lookUp(2), lookUp(3)] == [nil, nil, .notExist])
        try form(1)
        #expect([lookUp(1), lookUp(2)] == [nil, .notExist])
    }

    @Test mutating func membershipCallbackReportsChangesSinceThePreviousMembership() throws {
        try form(1, 2)
        track(.changes)
        #expect(try form(1, 3) == ["view 2 of 2, alpha unchanged 1, gamma joined 2, beta left 1"])
        #expect(try form(1, 3) == [])
        #expect(try form(1, 2, 3) == ["view 4 of 3, alpha unchanged 1, beta joined 4, gamma unchanged 2"])
        var context = ServiceContext(localNode: nil, now: .origin)
        service.sessionsEnded([session], in: &context)
        #expect(try form(1) == [])
    }

    @Test mutating func latestRequestToTrackChangesDeterminesWhatCallbacksReport() throws {
        try form(1, 2)
        track(.changes)
        track(.changesOnly)
        track(.current)
        #expect(try form(1) == ["view 2 of 1, beta left 1"])
        track([.changes, .local])
        #expect(try form(1, 2) == [])
        names[0] = "delta"
        #expect(try form(1, 2) == ["view 4 of 2, delta reconfigured 1"])
    }

    @Test mutating func requestForCurrentMembershipFailsIfTheClientBufferIsTooSmall() throws {
        try form(1, 2, 3)
        try form(1, 2)
        let expected = "view 2 of 2, alpha unchanged 1, beta unchanged 1"
        let refusal = track([.current, .changesOnly], capacity: 1)
        #expect(refusal.map(\.error) == [.noSpace])
        #expect(call(MembershipOperation.stopTracking.rawValue, []).map(\.error) == [.notExist])
        let reply = track([.current, .changesOnly], capacity: 2)
        #expect(try (refusal + reply).map(describe) == [expected, expected])
        #expect(track(.current).map(\.kind) == [.callback, .reply])
    }

    @Test mutating func reportListsOfflineNodesAndUnconfiguredMembers() throws {
        try form(1, 3)
        names.removeLast()
        try form(1, 3, 4)
        let rows = service.report { $0.description }["nodes"]?.array ?? []
        #expect(rows.map { $0["name"]?.string } == ["alpha", "beta", "gamma", "4"])
        #expect(rows.map { $0["member"]?.bool } == [true, false, true, true])
    }

    @Test mutating func everyMalformedRequestGetsExactlyOneError() throws {
        try form(1)
        let badFlags: [UInt8] = [0, 0x06, 0x08, 0x30, 0x41]
        for flags in badFlags { #expect(track(TrackFlags(rawValue: flags)).map(\.error) == [.badFlags]) }
        let errors = (0...4).flatMap { call($0, [1]) }.map(\.error)
        #expect(errors == [.notSupported, .library, .library, .notExist, .notSupported])
    }
}
