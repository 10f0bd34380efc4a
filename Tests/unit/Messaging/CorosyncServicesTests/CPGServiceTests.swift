import Basics
import Testing

@testable import CorosyncServices

@Suite struct CPGServiceTests {
    private static func join(_ group: String, process: UInt32) -> [UInt8] {
        IPCClientHarness.name(group) + IPCClientHarness.words([process, 0, 0, 0])
    }

    @Test func cpgJoinIsRefusedWhenThePIDIsAlreadyInUse() {
        var world = IPCClientHarness()
        let client = world.connect(.processGroups)
        #expect(
            world.ask(client, 0, Self.join("g", process: IPCClientHarness.daemonProcessID))
                == ServiceError.access.rawValue)
        #expect(world.ask(client, 0, Self.join("g", process: 5)) == ServiceError.ok.rawValue)
        #expect(world.ask(client, 0, Self.join("g", process: 5)) == ServiceError.exist.rawValue)
        let second = world.connect(.processGroups, number: 2)
        #expect(world.ask(second, 0, Self.join("g", process: 5)) == ServiceError.exist.rawValue)
    }

    @Test func requestsThatNeedGroupMembershipFailBeforeTheClientJoins() {
        var world = IPCClientHarness()
        let client = world.connect(.processGroups)
        #expect(world.ask(client, 1, Self.join("g", process: 5)) == ServiceError.notExist.rawValue)
        let piece = IPCClientHarness.words([0, 0, 1, 0, 4, 0, 4, 0, 1, 0, 0xabcd])
        #expect(world.ask(client, 12, piece) == ServiceError.notExist.rawValue)
    }

    @Test func overlongGroupNameReturnsNameTooLong() {
        var world = IPCClientHarness()
        let client = world.connect(.processGroups)
        let request =
            IPCClientHarness.words([129, 0]) + Array(repeating: 65, count: 128) + IPCClientHarness.words([5, 0, 0, 0])
        #expect(world.ask(client, 0, request) == ServiceError.nameTooLong.rawValue)
    }

    @Test func iteratorCannotBeUsedAfterItIsFinalized() {
        var world = IPCClientHarness()
        let client = world.connect(.processGroups)
        #expect(
            world.ask(client, 5, IPCClientHarness.name("") + IPCClientHarness.words([3, 0])) == ServiceError.ok.rawValue
        )
        let number = Array(world.responses[0][24..<32])
        #expect(world.ask(client, 6, number) == ServiceError.noSections.rawValue)
        #expect(world.ask(client, 7, number) == ServiceError.ok.rawValue)
        #expect(world.ask(client, 6, number) == ServiceError.library.rawValue)
    }

    @Test func sendingUnregisteredZeroCopyBufferReturnsBadHandle() {
        var world = IPCClientHarness()
        let client = world.connect(.processGroups)
        #expect(world.ask(client, 11, IPCClientHarness.words([99, 0])) == ServiceError.badHandle.rawValue)
    }
}
