internal import APIMessages
internal import AccessControl
import CIB
import XMLTree

/// Size limits, in bytes, for client requests. They also cover data that a request makes every node store outside the
/// CIB's configuration section, such as node attributes and secrets.
package enum RequestLimits {
    /// The largest request, in bytes, that a user with any ACL may send directly. Before sending a larger request, the
    /// client must ask for permission with `ClientRequest.checkSize`.
    package static let smallRequest = 64 << 10
    /// The absolute size limit, in bytes, for a request from a user who is restricted by ACLs. Only users with write
    /// access may exceed `smallRequest` and use this limit.
    static let restrictedRequest = 4 << 20
    /// The maximum length of the name of a node, resource, device, attribute or attribute set.
    static let name = 1024
    /// The maximum length, in bytes, of the resource name or parameter name under which a secret is stored. Both are
    /// used as file names, and the limit leaves room for a suffix after the parameter name.
    static let secretName = 250
    /// The maximum size of a node attribute's or secret's value.
    static let value = 64 << 10
    /// The maximum total size, in bytes, of one node's transient attributes in the CIB. A separate limit of the same
    /// size applies to the cluster's private and dampened attributes taken together.
    static let attributes = 8 << 20
    /// The maximum size of the input or output of a `NodeTask`.
    static let task = 4 << 20
    /// The length to which the name of a client program is truncated when it is recorded in the CIB.
    static let clientName = 64

    /// Returns the number of bytes that one attribute counts towards a size limit: the lengths of its name and value,
    /// plus 64 bytes for its XML IDs and memory overhead.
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

    /// Checks the lengths of the names and values in a request, because they end up in cluster messages, logs or the
    /// memory of every node. The contents of CIB changes are checked by `CIBLimits` instead.
    static func check(_ request: ClientRequest) throws(ClientFailure) {
        let names: [String?]
        switch request {
        case .setAttribute(let change):
            names = [change.node, change.name, change.set]
            try check("the attribute's value", bytes: change.value?.utf8.count ?? 0, limit: value)
            // An attribute that already has such a name can still be removed.
            if let text = change.value {
                do throws(CIBFailure) {
                    try CIBLimits.checkCharacters(of: change.name, "the attribute's name")
                    try CIBLimits.checkCharacters(of: text, "the attribute's value")
                } catch { throw ClientFailure(error) }
            }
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
        case .reportFailure(let resource, let node), .reloadService(let resource, let node): names = [resource, node]
        case .runTask(let job, let node):
            names = [node, job.kind.rawValue]
            try check("the task's arguments", bytes: job.arguments.reduce(0) { $0 + $1.utf8.count + 1 }, limit: value)
            try check("the task's input", bytes: job.input.utf8.count, limit: task)
        case .checkDevice(let device, let target, let member): names = [device, target, member]
        case .fence(let node, _, _, _, _), .confirmFenced(let node): names = [node]
        case .forgetFencing(let node): names = [node]
        case .status, .network, .followEvents, .checkSize, .fencingHistory, .queryCIB, .fencingConfiguration, .awaitCIB,
            .changeCIB, .fenceDevices,
            .attributes, .shareSecrets, .changeFiles, .shutDown, .shutDownLast:
            return
        }
        for text in names { try check("a name in the request", bytes: text?.utf8.count ?? 0, limit: name) }
    }
}
