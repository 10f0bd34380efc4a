package import AISServices
package import Linux

/// The reason why a request of an ``AISClient`` failed.
package enum AISClientFailure: Error, Equatable, CustomStringConvertible {
    case cannotConnect(SystemCallFailure)
    /// The daemon closed the connection, which ended the session.
    case disconnected
    /// No reply arrived in time. The request may still take effect.
    case timedOut
    /// The services are unavailable for the given reason. The request had no effect.
    case unavailable(String)
    /// The service answered with an error.
    case refused(AISError)
    case malformedReply(String)

    /// Returns the failure that a reply reports, or `nil` if the request succeeded.
    package init?(_ reply: ServerFrame) {
        guard let error = reply.error else { return nil }
        self = error == .tryAgain ? .unavailable(reply.reason ?? "the cluster is not ready") : .refused(error)
    }

    package var isUnavailable: Bool { if case .unavailable = self { true } else { false } }

    package var description: String {
        switch self {
        case .cannotConnect(let failure): failure.description
        case .disconnected: "the connection to lockstepd was lost"
        case .timedOut: "the cluster did not answer in time; the request may still take effect"
        case .unavailable(let reason): "the AIS services are unavailable: \(reason)"
        case .refused(.access): "permission denied (SA_AIS_ERR_ACCESS)"
        case .refused(.noResources), .refused(.noSpace), .refused(.noMemory), .refused(.tooBig):
            "the request exceeds a size or count limit"
        case .refused(let error): "the request failed with AIS error \(error.rawValue) (\(error))"
        case .malformedReply(let problem): "lockstepd sent a malformed reply: \(problem)"
        }
    }
}
