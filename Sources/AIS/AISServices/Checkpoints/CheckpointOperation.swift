/// The requests of the checkpoint service. Libraries/ckpt/ckpt.h is the C counterpart.
///
/// Each case lists its request body and its reply body; a body that is not mentioned is empty. These terms are used:
///
/// - *name*, *ID* (of a section) and *data*: a byte string with a 32-bit length prefix. A name is not empty. The empty
///   ID means the default section, which exists only in a checkpoint whose `maxSections` is 1.
/// - *handle*: 8 bytes that the client chose in `open`.
/// - *flag*: 1 byte, 0 or 1.
/// - *time*: 8 bytes, signed, in nanoseconds since 1970. `Int64.max` (`SA_TIME_END`) means never.
/// - *list*: a 4-byte count, followed by the elements.
/// - *attributes*: the creation flags (4 bytes), checkpoint size (8), retention in nanoseconds (8), maximum number of
///   sections (4), maximum section size (8) and maximum ID size (8).
/// - *descriptor*: a section's ID, expiration time, size (8 bytes) and time of the last update.
package enum CheckpointOperation: UInt16, Sendable, CaseIterable {
    /// Request: handle, name, open flags (4 bytes: 1 read, 2 write, 4 create), a flag that is set if attributes follow,
    /// and the attributes. They are required with the create flag, and not allowed without it. Reply: the
    /// checkpoint's attributes.
    case open = 1
    /// Request: handle.
    case close
    /// Removes a checkpoint's name. Its data remains until its last handle is closed.
    ///
    /// Request: name. Fails with `notExist` if there is no such checkpoint.
    case unlink
    /// Request: handle, retention in nanoseconds (8 bytes).
    case setRetention
    /// Request: handle.
    case setActiveReplica
    /// Request: handle. Reply: attributes, number of sections (4 bytes), bytes of section data (8).
    case status
    /// Request: handle, a flag that is set if the service chooses the ID, ID, expiration time, data. Reply: ID.
    case createSection
    /// Request: handle, ID.
    case deleteSection
    /// Request: handle, ID, expiration time.
    case setExpiration
    /// Finds the next section of an iteration. Sections are ordered by ID.
    ///
    /// Request: handle, `SaCkptSectionsChosenT` (4 bytes), expiration time, a flag that is set if an ID follows, and the
    /// ID of the previous section. Reply: descriptor. Fails with `noSections` after the last section.
    case nextSection
    /// Request: handle, and a list whose elements are ID, offset (8 bytes) and data.
    ///
    /// If an element fails, those before it remain written, and the reply is its index (4 bytes).
    case write
    /// Request: handle, ID, data.
    case overwrite
    /// Request: handle, and a list whose elements are ID, offset (8 bytes), a flag that is set if a size follows, and
    /// the size (8 bytes). Without a size, the rest of the section is read.
    ///
    /// Reply: a list of data. If an element fails, the list has the elements before it, so its count is the index.
    case read
    /// Request: handle.
    case synchronize
    /// Starts or stops `CheckpointCallback.changed` for all checkpoints that the session has open, now or later.
    ///
    /// Request: a flag that is set to start. Stopping fails with `notExist` if the session is not tracking.
    case track
    /// Uploads part of the data for an overwrite that is too large for one request. Each handle has one upload.
    ///
    /// Request: handle, offset (8 bytes), data. Offset 0 discards the previous upload; any other offset must equal the
    /// size uploaded so far.
    case upload
    /// Overwrites a section with the uploaded data in one step, and ends the upload. Request: handle, ID.
    case overwriteWithUpload

    // The remaining operations take a name instead of a handle. They are for `lockstep ais` and the HTTP API.

    /// Request: name, ID. Reply: the section's data. Fails with `notExist` if the checkpoint or the section is missing.
    case get = 32
    /// Replaces a section's data. A missing section is created and never expires. A missing checkpoint is created with
    /// default attributes and unlimited retention: up to 65,536 sections of up to 4 MiB, with IDs of up to 1,024 bytes.
    ///
    /// Request: name, ID, data, `PutCondition` (1 byte), and for `.ifEqual` the expected data.
    ///
    /// Fails with `failedOperation` if the condition does not hold; nothing is then changed or created. Other errors are
    /// `invalidParameter` (the ID or the data does not suit the checkpoint's attributes), `noSpace` (the checkpoint has
    /// its maximum number of sections) and `noResources` (a limit of the service).
    case put
    /// Deletes a section. Request: name, ID. Fails with `notExist` if the checkpoint or the section is missing.
    case remove
    /// Lists sections in the order of their IDs, up to 1,000 at a time.
    ///
    /// Request: name, a flag that is set if an ID follows, and the ID after which the list starts. Reply: a list of
    /// descriptors, and a flag that is set if more sections follow. Fails with `notExist` if the checkpoint is missing.
    case list
}

/// The condition under which `CheckpointOperation.put` writes.
package enum PutCondition: UInt8, Sendable {
    case always = 0
    /// The section must not exist.
    case ifAbsent
    /// The section must exist and contain exactly the expected data.
    case ifEqual
}

/// The callbacks of the checkpoint service.
package enum CheckpointCallback: UInt16, Sendable {
    /// Sections of a tracked checkpoint were created, written or deleted.
    ///
    /// Body: handle, and a list whose elements are ID, offset (8 bytes) and the number of bytes written (8). The list is
    /// empty if more sections have expired than `CheckpointLimits.expiryCallbacks` allows to be listed.
    case changed = 1
}
