internal import APIMessages
import CIB
import ResourceManager

/// The result codes of Pacemaker's daemons: negated `errno` values, plus some Pacemaker-specific ones.
enum ReplyCode: Int, Error, Sendable {
    case ok = 0
    case notPermitted = -1
    case ioError = -5
    case notFound = -6
    case forbidden = -13
    case busy = -16
    case exists = -17
    case noDevice = -19
    case invalid = -22
    case noSpace = -28
    case timedOut = -62
    case notSupported = -95
    case notConnected = -107
    case inProgress = -115
    case general = -201
    case noQuorum = -202
    case schemaViolation = -203
    case olderVersion = -205
    case mismatch = -206
    case schemaUnchanged = -211

    init(_ response: ClientResponse) {
        if case .refused(let failure) = response { self.init(failure) } else { self = .ok }
    }

    init(_ failure: ClientFailure) {
        switch failure.cause {
        case .schemaViolation?, .malformed?: self = .schemaViolation
        case .olderVersion?, .versionConflict?: self = .olderVersion
        case .patchMismatch?: self = .mismatch
        case .unknownSchema?, .badRequest?: self = .invalid
        case .notFound?, .alreadyExists?, .superseded?, .forbidden?, nil:
            switch failure.code {
            case .notFound: self = .notFound
            case .exists: self = .exists
            case .forbidden: self = .forbidden
            case .invalid: self = .invalid
            case .versionConflict: self = .olderVersion
            case .unavailable: self = .notConnected
            case .notDurable: self = .noQuorum
            case .failed: self = .ioError
            }
        }
    }
}
