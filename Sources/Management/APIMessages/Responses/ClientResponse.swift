package import CIB
package import Fencing
package import XMLTree

/// The answer to a `ClientRequest`.
package enum ClientResponse: Sendable, Equatable {
    case status(NodeStatus)
    /// Oldest first.
    case fencingHistory([FencingOutcome])
    /// The selected elements, in document order.
    case elements([XMLElement])
    /// What the client may see of the CIB, and the version of the whole.
    case document(XMLElement, CIBVersion)
    /// The document after the change; a change of the configuration is on the disk of every member but those in
    /// `diskFailures`. `isLasting`: no copy without it can win when nodes meet.
    case changed(CIBVersion, isLasting: Bool, diskFailures: [DiskFailure] = [])
    /// Done: the attribute is set, the history forgotten, the node is fenced, the shutdown has begun.
    case done
    case refused(ClientFailure)
    /// Access rules are in force: the request must come again, with the user's groups.
    case groupsWanted
}

/// Why a request was not carried out.
package struct ClientFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: String, Sendable {
        /// The expected version is not the current one: 409.
        case versionConflict
        /// The result would break the schema, or the request makes no sense: 422.
        case invalid
        /// What should be created is already there: 422.
        case exists
        /// The resource, node or element does not exist: 404.
        case notFound
        /// The user's access rules do not permit it: 403.
        case forbidden
        /// The node is not in the cluster yet, or leaves it: 503.
        case unavailable
        /// The attempt failed: fencing did not succeed, a secret could not be stored: 500.
        case failed
    }

    package var code: Code
    /// What, where, and what was expected.
    package var message: String
    /// What exactly was wrong with a change of the CIB; `nil` for anything else.
    package var cause: CIBFailure.Code?

    package init(_ code: Code, _ message: String, cause: CIBFailure.Code? = nil) {
        self.code = code
        self.message = message
        self.cause = cause
    }

    package var description: String { message }
}
