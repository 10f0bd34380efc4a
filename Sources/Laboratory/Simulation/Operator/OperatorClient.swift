internal import APIMessages
internal import Basics
internal import CIB
internal import ResourceManager
internal import XMLTree

/// The random operator's connections to the daemons. It sends requests, waits, and tells the checker which changes have
/// been acknowledged.
final class OperatorClient {
    typealias Completion = (ClientResponse?) -> Void

    /// The requests of other simulated clients have lower or much higher numbers.
    private static let firstRequest: UInt64 = 1 << 40
    private static let patience = Duration.seconds(15)

    private unowned let cluster: SimulatedCluster
    private var lastRequest = firstRequest
    private var completions: [RequestID: Completion] = [:]
    /// Changes when the operator abandons everything that is in progress.
    private var session = 0

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    /// The hosts whose daemon can take a request.
    var reachable: [Int] { cluster.nodes.indices.filter { cluster.nodes[$0].manager != nil && cluster.isAwake($0) } }

    func document(on node: Int) -> CIBDocument? { cluster.nodes[node].manager?.core.document }

    /// Sends a request to a daemon. `completion` gets `nil` if there is no daemon, or no response in time.
    func send(_ request: ClientRequest, to node: Int, then completion: @escaping Completion = { _ in }) {
        guard reachable.contains(node) else { return after(.zero) { completion(nil) } }
        lastRequest += 1
        let id = RequestID(lastRequest)
        completions[id] = completion
        after(Self.patience) { [unowned self] in completions.removeValue(forKey: id)?(nil) }
        cluster.feedManager(node, .clientRequested(id, request, by: ClientIdentity(user: "root", client: "simulator")))
    }

    /// Changes the configuration. The change also adds a tag, by which the checker can tell whether it has survived.
    func change(_ operations: [CIBOperation], on node: Int, then completion: @escaping Completion = { _ in }) {
        let marker = "change-\(lastRequest - Self.firstRequest)"
        send(.changeCIB(operations + [CIBChecker.marking(marker)], expectedVersion: nil), to: node) {
            [unowned self] response in
            if case .changed(_, isDurable: true, _) = response {
                cluster.trace(node, "has acknowledged \(marker) as durable")
                cluster.cibChecker.changeAcknowledged(marker, at: cluster.now)
            }
            completion(response)
        }
    }

    /// Takes a daemon's response. Returns `false` if it is for another client.
    func received(_ response: ClientResponse, to request: RequestID, from node: Int) -> Bool {
        guard (Self.firstRequest...lastRequest).contains(request.rawValue) else { return false }
        if case .refused(let failure) = response { cluster.trace(node, "operator is refused: \(failure)") }
        if let completion = completions.removeValue(forKey: request) { after(.zero) { completion(response) } }
        return true
    }

    func after(_ delay: Duration, _ step: @escaping () -> Void) {
        let session = session
        cluster.schedule(.application { [unowned self] in if self.session == session { step() } }, after: delay)
    }

    /// Runs `step` once `condition` holds, or when the operator has lost patience.
    func when(_ condition: @escaping () -> Bool, within limit: Duration = patience, _ step: @escaping () -> Void) {
        if condition() || limit <= .zero { return step() }
        let pause = Duration.milliseconds(100)
        after(pause) { [unowned self] in when(condition, within: limit - pause, step) }
    }

    /// Abandons all commands that are in progress. The daemons may still carry out their requests.
    func interrupt() {
        session += 1
        completions = [:]
    }
}
