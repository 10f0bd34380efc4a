internal import AISCheckpoints
package import AISTypes
internal import ClusterTypes

/// A request to the checkpoint service that names its checkpoint instead of opening it.
package struct SectionRequest: Sendable, Equatable {
    /// What must be true of a section for a write to happen.
    package enum Condition: Sendable, Equatable {
        case always, ifAbsent
        case ifEqual([UInt8])
    }

    /// The largest section of a checkpoint that `put` creates, in bytes.
    package static let sizeLimit = 4 << 20

    package let operation: UInt16
    package let body: [UInt8]

    private init(_ operation: CheckpointOperation, _ name: AISName, _ fill: (inout ByteWriter) -> Void = { _ in }) {
        self.operation = operation.rawValue
        body = ByteWriter.bytes { writer in
            name.write(to: &writer)
            fill(&writer)
        }
    }

    /// Reads a section. The reply is a byte string with a length prefix.
    package static func get(_ section: [UInt8], of name: AISName) -> Self {
        Self(.get, name) { $0.writeBytes(section) }
    }

    /// Writes a section. It fails with `AISError.failedOperation` if the condition does not hold.
    package static func put(_ data: [UInt8], in section: [UInt8], of name: AISName, _ condition: Condition) -> Self {
        Self(.put, name) { writer in
            writer.writeBytes(section)
            writer.writeBytes(data)
            switch condition {
            case .always: writer.write(PutCondition.always.rawValue)
            case .ifAbsent: writer.write(PutCondition.ifAbsent.rawValue)
            case .ifEqual(let expected):
                writer.write(PutCondition.ifEqual.rawValue)
                writer.writeBytes(expected)
            }
        }
    }

    package static func delete(_ section: [UInt8], of name: AISName) -> Self {
        Self(.remove, name) { $0.writeBytes(section) }
    }

    /// Lists the sections that follow `previous`. The reply is a ``SectionPage``.
    package static func list(_ name: AISName, after previous: [UInt8]?) -> Self {
        Self(.list, name) { writer in
            writer.write(previous != nil)
            if let previous { writer.writeBytes(previous) }
        }
    }

    package static func unlink(_ name: AISName) -> Self { Self(.unlink, name) }
}
