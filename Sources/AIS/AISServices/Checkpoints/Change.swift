internal import Basics

/// A range of a section that was changed. It is empty if the section was deleted.
struct Change {
    /// The bytes that a change takes in a callback, in addition to its ID.
    static let overhead = 20

    let id: Bytes
    var offset: UInt64 = 0
    var data: Bytes = []

    /// Sends `CheckpointCallback.changed` for each of the handles.
    static func announce(_ changes: [Change], to handles: [ClientKey], in context: inout ServiceContext) {
        for handle in handles {
            context.notify(handle.session, code: CheckpointCallback.changed.rawValue) { writer in
                writer.write(handle.id)
                writer.writeList(changes) { writer, change in
                    writer.writeBytes(Array(change.id))
                    writer.write(change.offset)
                    writer.write(UInt64(change.data.count))
                }
            }
        }
    }
}
