package import XMLTree

/// The part of the CIB that an operation applies to.
package enum CIBScope: Sendable, Equatable {
    /// The whole CIB.
    case document
    case section(CIBSection)
    /// The elements that an XPath expression selects. Operations on a single element use the first match.
    case xpath(String)
}

/// One edit of the CIB, with the same semantics as in cibadmin(8).
package enum CIBOperation: Sendable, Equatable {
    /// Appends an element to the scope's children. Fails with `.alreadyExists` if a child has the same name and ID.
    case create(XMLElement, in: CIBScope = .document)
    /// Merges the given element into the existing element with the same name and ID, which may be at any depth in the
    /// scope. Attributes are overwritten. Children with the same name and ID are merged in the same way, and other
    /// children are added.
    ///
    /// If no element matches, the edit fails with `.notFound`. With `allowsCreation`, the element is added to the scope
    /// instead.
    ///
    /// An attribute can be incremented: `score="score++"` adds 1 to the current value, and `score="score+=5"` adds 5.
    case modify(XMLElement, in: CIBScope = .document, allowsCreation: Bool = false)
    /// Replaces the element with the same name and ID. A `cib` element replaces the whole CIB, and fails with
    /// `.olderVersion` if its version is lower than the current one.
    case replace(XMLElement, in: CIBScope = .document, allowsCreation: Bool = false)
    /// Deletes the first element in the scope that has the same name as the given element and all of its attribute
    /// values. It is not an error if none matches.
    case delete(XMLElement, in: CIBScope = .document)
    /// Deletes the first element that the XPath expression selects, or every such element if `all` is true. It is not
    /// an error if none matches.
    case deleteMatching(xpath: String, all: Bool = false)
    /// Empties the configuration and status, and increments `admin_epoch`.
    case erase
    /// Increments `epoch` without changing anything else.
    case bump
    /// Upgrades the CIB to a newer schema, or to `CIBDocument.defaultSchema` if the name is `nil`.
    case upgrade(to: String? = nil)
    /// Applies the changes of a patch.
    case patch(CIBPatch)
}

/// The source and time of a change. For a configuration change they are recorded in the root's `update-origin`,
/// `update-client`, `update-user` and `cib-last-written`.
package struct CIBOrigin: Sendable, Equatable {
    /// The name of the node where the request was made.
    package var node: String
    /// The client program, such as `crm` or `lockstepd`.
    package var client: String
    /// The name of the user.
    package var user: String
    /// The time on the requesting node, in seconds since the epoch. All replicas record this same value.
    package var seconds: Int64

    package init(node: String, client: String, user: String, seconds: Int64) {
        self.node = node
        self.client = client
        self.user = user
        self.seconds = seconds
    }
}

/// A list of edits that are applied atomically.
package struct CIBChange: Sendable, Equatable {
    package var operations: [CIBOperation]
    /// If set, the change is applied only if the CIB is at this version.
    package var expectedVersion: CIBVersion?
    /// Whether the edits come from a client. Such edits cannot alter the node and resource state that the cluster
    /// maintains (see `ProtectedStatus`).
    package var isFromClient: Bool
    /// The user whose ACLs apply if ACLs are enabled, or `nil` for unrestricted access.
    package var subject: ACLSubject?
    package var origin: CIBOrigin

    package init(
        _ operations: [CIBOperation], expectedVersion: CIBVersion? = nil, isFromClient: Bool = false,
        subject: ACLSubject? = nil, origin: CIBOrigin
    ) {
        self.operations = operations
        self.expectedVersion = expectedVersion
        self.isFromClient = isFromClient
        self.subject = subject
        self.origin = origin
    }
}

/// The effects of a change.
package struct CIBChangeSummary: Sendable, Equatable {
    /// The version after the change.
    package var version: CIBVersion
    package var changedConfiguration = false
    package var changedStatus = false
    /// The sorted, unique IDs of the resources whose definition or history changed.
    package var resources: [String] = []
    /// The sorted, unique IDs (not names) of the nodes whose `node_state` changed.
    package var nodeStates: [String] = []

    package init(version: CIBVersion) { self.version = version }

    /// Whether the change had no effect.
    package var isEmpty: Bool { !changedConfiguration && !changedStatus }
}
