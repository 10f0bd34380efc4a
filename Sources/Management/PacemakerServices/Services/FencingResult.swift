internal import APIMessages
import Basics
import Fencing
import ResourceManager
import XMLTree

/// The result of a fencer request in Pacemaker's terms: an execution status, an agent exit code and a legacy return
/// code.
enum FencingResult: Equatable {
    case succeeded
    case noDevice
    case timedOut
    case failed(String)
    case forbidden
    case unsupported

    init(_ response: ClientResponse) {
        guard case .refused(let failure) = response else {
            self = .succeeded
            return
        }
        switch failure.code {
        case .forbidden: self = .forbidden
        case .notFound: self = .noDevice
        default: self = .failed(failure.message)
        }
    }

    init(_ outcome: FencingOutcome) {
        switch outcome.result {
        case .succeeded: self = .succeeded
        case .noDevice: self = .noDevice
        case .timedOut: self = .timedOut
        case .spared, .failed: self = .failed(outcome.result.description)
        }
    }

    private var numbers: (status: Int, agent: Int, reply: ReplyCode) {
        switch self {
        case .succeeded: (0, 0, .ok)
        case .noDevice: (10, 1, .noDevice)
        case .timedOut: (2, 1, .timedOut)
        case .failed: (4, 1, .general)
        case .forbidden: (4, 4, .forbidden)
        case .unsupported: (3, 1, .notSupported)
        }
    }

    /// The `st_state` of a finished operation.
    var state: String { self == .succeeded ? "2" : "4" }

    func describe(_ element: inout XMLElement) {
        let numbers = numbers
        element["op-status"] = String(numbers.status)
        element["rc-code"] = String(numbers.agent)
        if case .failed(let reason) = self { element["exit-reason"] = reason }
        element["st_rc"] = String(numbers.reply.rawValue)
    }

    /// Returns the fencing history entry for an outcome.
    func entry(of outcome: FencingOutcome) -> XMLElement {
        let isConfirmation = outcome.executor == nil && outcome.result == .succeeded
        var entry = XMLElement(
            "st_execute",
            [
                "st_target": outcome.target, "st_device_action": outcome.action.rawValue, "st_origin": outcome.origin,
                "st_delegate": isConfirmation ? "a human" : outcome.executor, "st_clientname": outcome.client,
                "st_date": String(outcome.completed.seconds),
                "st_date_nsec": String(outcome.completed.nanoseconds), "st_state": state,
            ])
        describe(&entry)
        return entry
    }

    /// Returns the history entry for pending fencing, or `nil` if no device is currently running.
    static func entry(of progress: FencingProgress, since now: WallTime) -> XMLElement? {
        guard case .calling(_, let executor) = progress.state else { return nil }
        return XMLElement(
            "st_execute",
            [
                "st_target": progress.target, "st_device_action": progress.action.rawValue, "st_origin": executor,
                "st_delegate": executor, "st_clientname": "lockstepd",
                "st_date": String(now.seconds &- progress.time.components.seconds), "st_state": "1",
            ])
    }
}
