import Basics
import Messaging
import Testing

@testable import CorosyncServices

/// The exact requests that corosync-qdevice makes through libvotequorum.
@Suite struct QdeviceClientTests {
    private func name(_ text: String, _ writer: inout WireWriter) {
        writer.text(text, room: 255)
        writer.zeros(1)
    }

    private func poll(_ world: inout ServiceHarness, _ program: LocalClient, ring: [UInt32]) -> ServiceError? {
        world.ask(program, 8) {
            name("Qdevice", &$0)
            $0.padded(1)
            for number in ring { $0.padded(number) }
        }?.error
    }

    @Test func quorumNotificationForNewRingWaitsForTheQdeviceVote() throws {
        var world = ServiceHarness()
        let program = world.connect(.voteQuorum)
        #expect(world.ask(program, 5) { name("Qdevice", &$0) }?.error == .ok)
        world.ask(program, 3) {
            $0.uint64(0)
            $0.padded(2)
        }
        /// The ring of a node list: representative and number.
        func ring(_ event: ServiceHarness.Answer) -> [UInt32] { [event.number(32), event.number(40)] }
        let first = try #require(world.takeEvents(program).first { $0.function == 5 })
        #expect(poll(&world, program, ring: ring(first)) == .ok)
        let information = try #require(world.ask(program, 0) { $0.padded(0) })
        #expect(information.number(24 + 28) & 0b1_1100_0000 == 0b1_1100_0000)

        _ = world.takeEvents(program)
        world.receive(.messaging(.newRingRequested))
        let events = world.takeEvents(program)
        #expect(events.map(\.function) == [5])
        #expect(poll(&world, program, ring: ring(first)) == .messageError)
        #expect(world.takeEvents(program) == [])
        #expect(poll(&world, program, ring: ring(events[0])) == .ok)
        #expect(world.takeEvents(program).map(\.function) == [3])
    }

    @Test func emptyOrUnprintableDeviceNameIsRejected() {
        var world = ServiceHarness()
        let program = world.connect(.voteQuorum)
        for bytes: [UInt8] in [[], [0xFF, 0xFE], [7]] {
            let answer = world.ask(program, 5) {
                $0.append(bytes)
                $0.zeros(256 - bytes.count)
            }
            #expect(answer?.error == .invalidParameter)
        }
    }

    @Test func unresponsiveQdeviceDelaysNewRingOnlyUntilItsTimeout() {
        var world = ServiceHarness()
        let program = world.connect(.voteQuorum)
        world.ask(program, 5) { name("Qdevice", &$0) }
        world.ask(program, 3) {
            $0.uint64(0)
            $0.padded(2)
        }
        let first = world.takeEvents(program).first { $0.function == 5 }
        #expect(poll(&world, program, ring: [first?.number(32) ?? 0, first?.number(40) ?? 0]) == .ok)
        world.receive(.messaging(.newRingRequested))
        _ = world.takeEvents(program)
        world.receive(.messaging(.timerFired(.quorumDevice)))
        #expect(world.takeEvents(program).map(\.function) == [3])
    }
}
