internal import APIMessages
import Basics

// The wire format of private and dampened node attributes, and of changes to them.

extension AttributeUpdate {
    func write(to writer: inout ByteWriter) {
        writer.write(node?.rawValue ?? 0)  // No cluster node has the ID 0.
        writer.write(number)
        writer.write(change.node)
        writer.write(change.name)
        writer.write(change.value)
        writer.write(change.part.rawValue)
        writer.write(change.delay != nil)
        writer.write(change.delay ?? .zero)
        writer.write(change.isPrivate)
        writer.write(change.set)
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let id = try reader.read(UInt32.self)
        node = id == 0 ? nil : NodeID(id)
        number = try reader.read()
        let name = try reader.readText()
        change = NodeAttributeChange(
            node: name, name: try reader.readText(), value: try reader.readOptionalText(), lifetime: .reboot)
        let part = try reader.readText()
        guard let known = NodeAttributeChange.Part(rawValue: part) else {
            throw reader.failure("unknown attribute part \"\(part)\"")
        }
        change.part = known
        let hasDelay = try reader.readFlag()
        let delay = try reader.readDuration()
        change.delay = hasDelay ? delay : nil
        change.isPrivate = try reader.readFlag()
        change.set = try reader.readOptionalText()
    }
}

extension AttributeStore.Entry {
    func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(policy.delay)
        writer.write(policy.isPrivate)
        writer.write(policy.set)
        writer.write(value != nil)
        writer.write(value?.text)
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        name = try reader.readText()
        policy = AttributeStore.DampeningPolicy(delay: try reader.readDuration())
        policy.isPrivate = try reader.readFlag()
        policy.set = try reader.readOptionalText()
        let hasValue = try reader.readFlag()
        let text = try reader.readOptionalText()
        value = hasValue ? text.map { .text($0) } ?? .removed : nil
    }
}

extension AttributeStore.RemoteEntry {
    func write(to writer: inout ByteWriter) {
        writer.write(node)
        writer.write(generation)
        writer.write(name)
        writer.write(value.text)
        writer.write(isFromHost)
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        node = try reader.readText()
        generation = try reader.read()
        name = try reader.readText()
        value = try reader.readOptionalText().map { .text($0) } ?? .removed
        isFromHost = try reader.readFlag()
    }
}

extension AttributeNotes.Note {
    func write(to writer: inout ByteWriter) {
        writer.write(node)
        writer.write(name)
        writer.write(value)
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        node = try reader.readText()
        name = try reader.readText()
        value = try reader.readOptionalText()
    }
}
