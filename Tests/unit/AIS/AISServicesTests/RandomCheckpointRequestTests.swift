import Basics
import JSONText
import Testing

@testable import AISServices

/// Generates requests from so few names and handles that they often refer to the same objects.
private struct RequestGenerator {
    static let names = ["a", "b"]
    var random: SeededGenerator

    mutating func pick<Value>(_ first: Value, _ others: Value...) -> Value {
        ([first] + others).randomElement(using: &random) ?? first
    }

    mutating func body(of operation: CheckpointOperation, wallTime: Int64) -> [UInt8] {
        var body = Field.encode(fields(of: operation, wallTime: wallTime))
        switch Int.random(in: 0..<20, using: &random) {
        case 0: body.removeLast(Int.random(in: 0...body.count, using: &random))
        case 1: body[Int.random(in: body.indices, using: &random)] = pick(0, 0x80, 0xff)
        default: break
        }
        return body
    }

    private mutating func fields(of operation: CheckpointOperation, wallTime: Int64) -> [Field] {
        let handle = Field.u64(pick(1, 1, 2))
        let name = Field.text(Self.names.randomElement(using: &random) ?? "")
        let id = Field.text(pick("", "x", "x", "y"))
        let data = Field.text(pick("", "1", "12345"))
        let offset = Field.u64(pick(0, 0, 0, 1, 14, .max))
        let time = Field.time(pick(.max, .max, .min, wallTime + second, wallTime + 9 * second))
        var attributes = CheckpointAttributes.small
        attributes.retention = pick(0, second, .max)
        attributes.maxSections = pick(3, 3, 3, 1)
        attributes.mode = pick(.activeReplica, .activeReplica, .allReplicas)
        attributes.isCollocated = pick(false, false, true)
        switch operation {
        case .open:
            let create: [Field] = [.u32(7), .flag(true), .attributes(attributes)]
            return [handle, name] + pick(create, [.u32(3), .flag(false)])
        case .close, .setActiveReplica, .status, .synchronize: return [handle]
        case .unlink: return [name]
        case .setRetention: return [handle, .time(pick(-1, 0, second, .max - 1))]
        case .createSection: return [handle, .flag(pick(false, false, true)), id, time, data]
        case .deleteSection, .overwriteWithUpload: return [handle, id]
        case .setExpiration: return [handle, id, time]
        case .nextSection: return [handle, .u32(pick(1, 2, 3, 5)), time, .flag(pick(false, true)), id]
        case .write: return [handle, .u32(2), id, offset, data, id, .u64(3), data]
        case .overwrite: return [handle, id, data]
        case .read: return [handle, .u32(1), id, offset, .flag(pick(false, true)), .u64(pick(2, .max))]
        case .track: return [.flag(pick(true, true, false))]
        case .upload: return [handle, offset, data]
        case .get, .remove: return [name, id]
        case .put: return [name, id, data, .u8(pick(0, 1, 2)), data]
        case .list: return [name, .flag(pick(false, true)), id]
        }
    }
}

struct RandomCheckpointRequestTests {
    @Test func checkpointServiceRestoredFromSnapshotBehavesLikeTheOriginal() throws {
        var generator = RequestGenerator(random: SeededGenerator(seed: 36))
        let original = Harness()
        var replica = Harness()
        var succeeded: Set<CheckpointOperation> = []
        for step in 1...4000 {
            let session = generator.pick(alice, alice, bob)
            let any = CheckpointOperation.allCases.randomElement(using: &generator.random) ?? .open
            let operation = generator.pick(any, any, any, any, any, .open, .createSection)
            let body = generator.body(of: operation, wallTime: original.wallTime)
            if original.send(operation.rawValue, body: body, from: session) == nil { succeeded.insert(operation) }
            _ = replica.send(operation.rawValue, body: body, from: session)
            try #require(original.outputs == replica.outputs)
            guard step % 25 == 0 else { continue }

            for harness in [original, replica] {
                harness.advance(by: second / 2)
                if step % 200 == 0 { harness.end([session]) }
            }
            try #require(original.snapshot == replica.snapshot)
            // Decoding computes the memory and the deadlines from scratch, so this also checks the running totals.
            replica = try original.restored()
            try #require(original.service.memory == replica.service.memory)
            try #require(original.service.nextDeadline == replica.service.nextDeadline)
        }
        #expect(succeeded == Set(CheckpointOperation.allCases))

        original.end([alice, bob])
        for checkpoint in original.service.report(nodeName: \.description).array ?? [] {
            #expect(checkpoint["users"]?.array?.isEmpty == true)
            #expect(checkpoint["unlinked"]?.bool == false)
        }
        // Checkpoints can outlive their sessions. A corrupted request can also have created one with another name.
        for name in RequestGenerator.names.map({ Array($0.utf8) }) + [[0], [0x80], [0xff]] {
            _ = original.call(.unlink, .data(name))
        }
        #expect(original.service.memory == 0)
        #expect(original.service.nextDeadline == nil)
        #expect(original.snapshot.count == Harness().snapshot.count)
    }

    @Test func corruptedSnapshotIsRejectedOrLoadsWithoutCrashing() {
        let original = Harness()
        #expect(original.open() == nil)
        #expect(original.create("a", "1", expiring: original.wallTime + second) == nil)
        #expect(original.call(.upload, .u64(1), .u64(0), .text("2")) == nil)
        let snapshot = original.snapshot
        var rejected = 0
        for index in snapshot.indices {
            var bytes = snapshot
            bytes[index] ^= 0x81
            var reader = ByteReader(bytes[...])
            guard let service = try? CheckpointService(from: &reader) else {
                rejected += 1
                continue
            }
            let replica = Harness(service)
            _ = replica.call(.overwriteWithUpload, .u64(1), .text("a"))
            replica.advance(by: 2 * second)
            replica.end([alice])
        }
        #expect(rejected > 0)
    }
}
