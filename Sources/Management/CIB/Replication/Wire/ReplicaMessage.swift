package import Basics
package import Replication
package import XMLTree

/// A member's summary of its CIB, sent when the members compare copies.
package struct ReplicaVersion: Sendable, Equatable {
    static let viewPrefix = "from "

    var version: CIBVersion
    var lineage: CIBLineage
    /// The hexadecimal MD5 of the whole CIB. To avoid computing it, this may instead be `viewPrefix` followed by the ID
    /// of the last membership in which this copy was synchronized.
    var digest: String

    /// Whether `digest` holds a membership ID instead of an MD5 digest.
    var namesMembership: Bool { digest.hasPrefix(Self.viewPrefix) }

    func isSameDocument(as other: ReplicaVersion) -> Bool { version == other.version && digest == other.digest }
}

/// A message between CIB replicas.
package enum ReplicaMessage: ReplicatedMessage, Equatable {
    case copy(ReplicaVersion)
    case document(XMLElement)
    case change(RequestedChange)
    /// Reports what the sender has written to disk. The first value is the number of configuration changes written
    /// since the members last synchronized their CIBs. The second holds the CIB's generation numbers.
    case onDisk(UInt64, CIBLineage)
    /// Reports that the sender could not write the CIB to disk. The first value is the number of the last change that
    /// failed, counted as in `onDisk`, or `UInt64.max` if a write is hanging. The second is the reason. The sender's
    /// next `onDisk` message withdraws this report.
    case notStored(UInt64, String)

    package struct RequestedChange: Sendable, Equatable {
        var request: CIBRequestID
        var change: CIBChange
        /// Whether the change is dropped if the membership changes before it is applied.
        var isForCurrentGroup: Bool
    }

    package var lifetime: MessageLifetime {
        switch self {
        case .copy, .document: .state
        case .onDisk, .notStored: .view
        case .change(let requested): requested.isForCurrentGroup ? .view : .untilDelivered
        }
    }

    package func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        switch self {
        case .copy(let copy):
            writer.write(UInt8(1))
            writer.write(copy.version)
            writer.write(copy.lineage)
            writer.write(copy.digest)
        case .document(let root):
            writer.write(UInt8(2))
            writer.write(root)
        case .change(let requested):
            writer.write(UInt8(3))
            writer.write(requested.request.rawValue)
            writer.write(requested.isForCurrentGroup)
            writer.write(requested.change)
        case .onDisk(let index, let lineage):
            writer.write(UInt8(4))
            writer.write(index)
            writer.write(lineage)
        case .notStored(let index, let reason):
            writer.write(UInt8(5))
            writer.write(index)
            writer.write(reason)
        }
    }

    package init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        switch try reader.read(UInt8.self) {
        case 1:
            self = .copy(
                ReplicaVersion(
                    version: try reader.readVersion(), lineage: try reader.readLineage(),
                    digest: try reader.readText()))
        case 2: self = .document(try reader.readElement())
        case 3:
            let (request, isForCurrentGroup) = (CIBRequestID(try reader.read()), try reader.readFlag())
            self = .change(
                RequestedChange(request: request, change: try reader.readChange(), isForCurrentGroup: isForCurrentGroup)
            )
        case 4: self = .onDisk(try reader.read(), try reader.readLineage())
        case 5: self = .notStored(try reader.read(), try reader.readText())
        case let kind: throw reader.failure("unknown CIB message type \(kind)")
        }
    }
}
