package import CIB
package import Fencing
package import NetworkConditions
package import XMLTree

/// The answer to a `ClientRequest`.
package enum ClientResponse: Sendable, Equatable {
    case status(NodeStatus)
    case network(NetworkMap)
    /// The outcomes of past fencing operations, oldest first.
    case fencingHistory([FencingOutcome])
    /// The XML elements that a query selected, in document order.
    case elements([XMLElement])
    /// The part of the CIB that the client may read, and the version of the whole CIB.
    case document(XMLElement, CIBVersion)
    /// The CIB was changed and now has the given version.
    ///
    /// - `isDurable`: Whether the change is durable, meaning that it cannot be lost when network partitions merge.
    /// - `diskFailures`: The members that could not write a configuration change to disk. All other members have
    ///   written it.
    case changed(CIBVersion, isDurable: Bool, diskFailures: [DiskFailure] = [])
    /// The output of a `NodeTask`.
    case text(String)
    /// The request succeeded: for example, the attribute is set, the node is fenced, or the shutdown has begun.
    case done
    /// The client may follow the events, but not see what agents have printed.
    case eventsWithoutOutput
    case refused(ClientFailure)
    /// ACLs are enabled, so the server must look up the user's groups and then submit the request again.
    case groupsRequired
}

/// The reason why a request failed.
package struct ClientFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: String, Sendable {
        /// The CIB is not at the expected version (HTTP 409).
        case versionConflict
        /// The request is malformed, or its result would violate the schema (HTTP 422).
        case invalid
        /// The object to create already exists (HTTP 422).
        case exists
        /// The resource, node or element does not exist (HTTP 404).
        case notFound
        /// The user's ACLs do not permit the request (HTTP 403).
        case forbidden
        /// The node has not joined the cluster yet, or is leaving it (HTTP 503).
        case unavailable
        /// The change may be lost, and the client requires durability (HTTP 503). The message says
        /// whether the change was applied.
        case notDurable
        /// The attempt failed; for example, fencing did not succeed or a secret could not be stored (HTTP 500).
        case failed
    }

    package var code: Code
    /// The error message for the user: what is wrong, where, and what was expected.
    package var message: String
    /// The precise error of a rejected CIB change, or `nil` for other requests.
    package var cause: CIBFailure.Code?

    package init(_ code: Code, _ message: String, cause: CIBFailure.Code? = nil) {
        self.code = code
        self.message = message
        self.cause = cause
    }

    package var description: String { message }
}
