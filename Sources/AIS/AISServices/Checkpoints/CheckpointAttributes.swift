internal import Basics

/// The limits of the service. Sizes are in bytes. All nodes must use the same values.
enum CheckpointLimits {
    /// The memory for all checkpoints together, including the overheads below.
    static let memory = 64 << 20
    static let checkpoints = 4096
    static let sectionsPerCheckpoint = 65536
    static let sectionSize = 32 << 20
    static let sectionIDSize = 1024
    static let handlesPerSession = 4096
    static let trackingSessions = 64
    /// The number of elements in one read or write.
    static let vectorLength = 1024
    /// The data in one reply. The rest of the frame is for the length prefixes.
    static let replyData = ClientFrame.bodyLimit - 4 * (vectorLength + 1)
    /// The number of descriptors in one reply to `CheckpointOperation.list`.
    static let listLength = 1000
    /// The size of all callbacks about sections that expire at the same time. Further callbacks list no sections.
    static let expiryCallbacks = 32 << 20

    static let checkpointOverhead = 512
    static let sectionOverhead = 160
    static let handleOverhead = 256
}

/// `SaCkptCheckpointOpenFlagsT`.
struct CheckpointOpenFlags: OptionSet, Sendable {
    let rawValue: UInt32

    static let read = CheckpointOpenFlags(rawValue: 1)
    static let write = CheckpointOpenFlags(rawValue: 2)
    static let create = CheckpointOpenFlags(rawValue: 4)

    var isValid: Bool { !isEmpty && isSubset(of: [.read, .write, .create]) }
}

/// `SaCkptCheckpointCreationAttributesT`.
struct CheckpointAttributes: Equatable, Sendable {
    /// The update options in the creation flags. Lockstep updates all replicas synchronously whichever is chosen, so the
    /// option only decides which calls are allowed.
    enum UpdateMode: UInt32, Sendable {
        case allReplicas = 1
        case activeReplica = 2
        case activeReplicaWeak = 4
    }

    private static let collocatedFlag: UInt32 = 8

    var mode = UpdateMode.allReplicas
    var isCollocated = false
    /// The expected size of all sections together. As in OpenSAF and OpenAIS, it is not enforced.
    var checkpointSize: UInt64
    /// How long the checkpoint is kept after its last handle is closed, in nanoseconds.
    var retention: Int64
    var maxSections: UInt32
    var maxSectionSize: UInt64
    var maxSectionIDSize: UInt64

    /// The attributes of a checkpoint that `CheckpointOperation.put` creates.
    static let standard = CheckpointAttributes(
        checkpointSize: UInt64(CheckpointLimits.memory), retention: .max,
        maxSections: UInt32(CheckpointLimits.sectionsPerCheckpoint), maxSectionSize: 4 << 20,
        maxSectionIDSize: UInt64(CheckpointLimits.sectionIDSize))

    /// Whether the application must choose an active replica before it can use the checkpoint.
    var needsActiveReplica: Bool { isCollocated && mode != .allReplicas }

    /// Whether the checkpoint consists of the default section alone.
    var hasDefaultSection: Bool { maxSections == 1 }

    /// Whether an existing checkpoint can be opened with `other`. The retention is ignored, because it can be changed.
    func matches(_ other: CheckpointAttributes) -> Bool {
        var adjusted = other
        adjusted.retention = retention
        return adjusted == self
    }

    func write(to writer: inout ByteWriter) {
        writer.write(mode.rawValue | (isCollocated ? Self.collocatedFlag : 0))
        writer.write(checkpointSize)
        writer.write(retention)
        writer.write(maxSections)
        writer.write(maxSectionSize)
        writer.write(maxSectionIDSize)
    }
}

extension CheckpointAttributes {
    /// Decodes attributes. Returns `nil` if they are invalid or contradict each other.
    init?(from reader: inout ByteReader) throws(DecodingFailure) {
        let flags = try reader.read(UInt32.self)
        self.init(
            checkpointSize: try reader.read(), retention: try reader.read(), maxSections: try reader.read(),
            maxSectionSize: try reader.read(), maxSectionIDSize: try reader.read())
        let (capacity, overflow) = maxSectionSize.multipliedReportingOverflow(by: UInt64(maxSections))
        guard let mode = UpdateMode(rawValue: flags & ~Self.collocatedFlag) else { return nil }
        guard retention >= 0, overflow || checkpointSize <= capacity else { return nil }
        self.mode = mode
        isCollocated = flags & Self.collocatedFlag != 0
    }
}
