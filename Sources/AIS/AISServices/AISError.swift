/// The reason why a request failed, with the numbers of `SaAisErrorT`. Success (1) is not an error and has no case.
///
/// - Source: SA Forum, "Overview", section "SaAisErrorT".
package enum AISError: UInt16, Error, Sendable {
    case library = 2
    case version, initialization, timeout, tryAgain, invalidParameter, noMemory, badHandle, busy, access
    case notExist, nameTooLong, exist, noSpace, interrupt, nameNotFound, noResources, notSupported, badOperation
    case failedOperation, messageError, queueFull, queueNotAvailable, badFlags, tooBig, noSections, noOperation
    case repairPending, noBindings, unavailable

    /// The value of `SA_AIS_OK`.
    package static let successCode: UInt16 = 1
}
