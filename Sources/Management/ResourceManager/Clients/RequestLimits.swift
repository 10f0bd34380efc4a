internal import APIMessages
import CIB
import XMLTree

/// Size limits, in bytes, for requests and for the data that they can make every node store outside the configuration.
package enum RequestLimits {
    /// The largest request that any user with an ACL may send unannounced. A larger one must be preceded by
    /// `ClientRequest.checkSize`.
    package static let smallRequest = 64 << 10
    /// The largest request that a user who is restricted by ACLs may send. It requires an ACL that grants write access.
    static let restrictedRequest = 4 << 20
    /// The maximum length of the name of a node, resource, device, attribute or attribute set.
    static let name = 1024
    /// The maximum length of a secret's resource name or parameter name. Both become file names, and the parameter name
    /// gets a suffix.
    static let secretName = 250
    /// The maximum size of a node attribute's or secret's value.
    static let value = 64 << 10
    /// The maximum total size of one node's transient attributes in the CIB. The same limit applies to all private and
    /// dampened attributes of the cluster.
    static let attributes = 8 << 20
    /// The length to which the name of a client program is truncated when it is recorded in the CIB.
    static let clientName = 64

    /// Returns how much one attribute counts towards a limit. The constant accounts for its IDs and memory overhead.
    static func size(ofAttribute name: String, _ value: String?) -> Int {
        64 + name.utf8.count + (value?.utf8.count ?? 0)
    }

    /// Checks a size against a limit. `what` names the data in the error message.
    ///
    /// - Throws: `.invalid` if `bytes` exceeds `limit`.
    static func check(_ what: String, bytes: Int, limit: Int) throws(ClientFailure) {
        guard bytes > limit else { return }
        throw ClientFailure(.invalid, "\(what) would take \(bytes) bytes, over the limit of \(limit) bytes")
    }

    /// Checks the strings of a request that end up in messages, logs or the memory of all nodes. CIB changes are
    /// checked by `CIBLimits`.
    static func check(_ request: ClientRequest) throws(ClientFailure) {
        let names: [String?]
        switch request {
        case .setAttribute(let change):
            names = [change.node, change.name, change.set]
            try check("the attribute's value", bytes: change.value?.utf8.count ?? 0, limit: value)
        case .setSecret(let resource, let parameter, let secret):
            for name in [resource, parameter] {
                try check("a secret's name", bytes: name.utf8.count, limit: secretName)
            }
            return try check("the secret", bytes: secret?.utf8.count ?? 0, limit: value)
        case .registerFencing(let element):
            var budget = WorkBudget(steps: 1_000_000)
            // The element will be nested in `cib`, `configuration` and a section.
            do { return try CIBLimits.check(element, ancestors: 3, &budget) } catch { throw ClientFailure(error) }
        case .cleanup(let resource, let node), .refresh(let resource, let node): names = [resource, node]
        case .reportFailure(let resource, let node): names = [resource, node]
        case .checkDevice(let device, let target, let member): names = [device, target, member]
        case .fence(let node, _, _, _, _), .confirmFenced(let node): names = [node]
        case .forgetFencing(let node): names = [node]
        case .status, .followEvents, .checkSize, .fencingHistory, .queryCIB, .fencingConfiguration, .awaitCIB,
            .changeCIB,
            .attributes, .shareSecrets, .changeFiles, .shutDown:
            return
        }
        for text in names { try check("a name in the request", bytes: text?.utf8.count ?? 0, limit: name) }
    }
}
