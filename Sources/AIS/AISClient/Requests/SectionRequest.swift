package import AISServices
internal import Basics

/// A request to the checkpoint service that names its checkpoint instead of opening it.
package struct SectionRequest: Sendable, Equatable {
    /// What must be true of a section for a write to happen.
    package enum Condition: Sendable, Equatable {
        case always, ifAbsent
        case ifEqual([UInt8])
    }

    /// What to do. The unlabeled bytes are a section's ID. See `CheckpointOperation` for the replies.
    package enum Action: Sendable, Equatable {
        case get([UInt8])
        case put([UInt8], data: [UInt8], Condition)
        case delete([UInt8])
        /// The reply is a ``SectionPage``.
        case list(after: [UInt8]?)
        case unlink
    }

    package let action: Action
    private let checkpoint: AISName

    package init(_ action: Action, _ checkpoint: AISName) {
        self.action = action
        self.checkpoint = checkpoint
    }

    package var operation: UInt16 {
        let operation: CheckpointOperation =
            switch action {
            case .get: .get
            case .put: .put
            case .delete: .remove
            case .list: .list
            case .unlink: .unlink
            }
        return operation.rawValue
    }

    package var body: [UInt8] {
        var writer = ByteWriter()
        checkpoint.write(to: &writer)
        switch action {
        case .get(let id), .delete(let id): writer.writeBytes(id)
        case .put(let id, let data, let condition):
            writer.writeBytes(id)
            writer.writeBytes(data)
            condition.write(to: &writer)
        case .list(let previous):
            writer.write(previous != nil)
            if let previous { writer.writeBytes(previous) }
        case .unlink: break
        }
        return writer.bytes
    }

    /// Describes an error for the user. Returns `nil` if the error is not specific to this request.
    package func explanation(of error: AISError) -> String? {
        var subject = "checkpoint \(checkpoint)"
        switch action {
        case .get(let id), .put(let id, _, _), .delete(let id):
            subject = (id.isEmpty ? "the default section" : "section " + PercentEncoding.encode(id)) + " of " + subject
        case .list, .unlink: break
        }
        switch (error, action) {
        case (.notExist, _): return "\(subject) does not exist"
        case (.failedOperation, .put(_, _, .ifAbsent)): return "\(subject) was not written, because it already exists"
        case (.failedOperation, _): return "\(subject) was not written, because it does not have the expected value"
        case (.invalidParameter, .delete([])): return "\(subject) cannot be deleted"
        case (.invalidParameter, _), (.tooBig, _):
            return "the ID or the size of \(subject) is outside the checkpoint's limits"
        case (.noSpace, _):
            return "\(subject) was not created, because the checkpoint has its maximum number of sections"
        case (.noResources, .put):
            return "\(subject) was not written, because a limit of the checkpoint service was reached"
        default: return nil
        }
    }
}

extension SectionRequest.Condition {
    fileprivate func write(to writer: inout ByteWriter) {
        switch self {
        case .always: writer.write(PutCondition.always.rawValue)
        case .ifAbsent: writer.write(PutCondition.ifAbsent.rawValue)
        case .ifEqual(let expected):
            writer.write(PutCondition.ifEqual.rawValue)
            writer.writeBytes(expected)
        }
    }
}
