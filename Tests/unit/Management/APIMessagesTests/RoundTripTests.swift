import APIMessages
import Basics
import CIB
import Fencing
import JSONText
import NetworkConditions
import Testing
import XMLTree

private let node = NamedNode(id: NodeID(2), name: "beta")
private let element = XMLElement("primitive", ["id": "web"])

private func attribute() -> NodeAttributeChange {
    var change = NodeAttributeChange(node: "a b", name: "x", value: nil, lifetime: .reboot)
    (change.part, change.delay, change.set) = (.both, .milliseconds(1500), "extra")
    (change.isPrivate, change.isUtilization, change.allowsUnknownNode) = (true, true, true)
    return change
}

private let operations: [CIBOperation] = [
    .create(element, in: .section(.resources)), .modify(element, in: .xpath("//a"), allowsCreation: true),
    .replace(element), .delete(element), .deleteMatching(xpath: "//b", all: true), .erase, .bump, .upgrade(to: "x"),
]

private let fileChanges: [ClusterFileChange] = [
    .init(.add(node, addresses: ["10.0.0.2"]), basis: 7), .init(.remove(node), basis: 7),
    .init(.setAddresses(node, ["10.0.0.3"]), basis: 7), .init(.setName("web"), basis: 7),
    .init(.setKey(Array(repeating: 9, count: 128)), basis: 7), .init(.setWitness(nil), basis: 7),
    .init(.setWitness(.init(lines: ["address: w", "id: a"], key: Array(repeating: 9, count: 32))), basis: 7),
]

private let requests: [ClientRequest] = [
    .status, .network, .fencingHistory, .fencingConfiguration, .fenceDevices, .attributes, .queryCIB(xpath: nil),
    .queryCIB(xpath: "//a[@b='c&d']"),
    .registerFencing(element), .changeCIB(operations, expectedVersion: CIBVersion("0.5.3")),
    .cleanup(resource: nil, node: nil), .refresh(resource: "web/1", node: "a b"),
    .reloadService(resource: "web", node: "a"), .reportFailure(resource: "web", node: "a"), .setAttribute(attribute()),
    .shareSecrets, .shutDown, .shutDownLast,
    .setSecret(resource: "web", parameter: "password", value: "x"), .fence(node: "b", action: .off),
    .fence(node: "b", action: .reboot, isFencingTest: true, timeout: .seconds(9), delay: nil),
    .fence(node: "b", action: .on, delay: .seconds(3)), .checkDevice("bmc", target: "b", from: "a"),
    .forgetFencing(node: "b"), .confirmFenced(node: "b"),
]

/// Whatever one side of the local API encodes, the other side decodes to the same value.
@Suite struct RoundTripTests {
    @Test(arguments: requests + fileChanges.map(ClientRequest.changeFiles))
    func serverDecodesEveryEncodedRequest(_ request: ClientRequest) throws {
        let encoded = try #require(EncodedRequest(request))
        let route = try Route(method: encoded.method, target: encoded.target, body: encoded.body ?? [])
        #expect(route == .request(request))
    }

    @Test func clientDecodesEveryEncodedResponse() throws {
        let disks = [DiskFailure(node: "beta", reason: "full")]
        let failed = FencingOutcome.Result.failed(reason: "no route")
        var status = NodeStatus(
            node: node, phase: .leaving, members: [node], isQuorate: true, isWaitingForAll: true,
            nodesWithOtherKey: ["gamma"], controller: "beta", activity: .transition(id: 3, completed: 1, actions: 4),
            pendingActions: [.init(operation: "web_stop_0", node: "beta")],
            fencing: [
                FencingProgress(target: "a", action: .off, state: .calling(device: "bmc", by: "beta")),
                FencingProgress(
                    target: "c", action: .on, state: .waiting(.seconds(4)), failures: 2, lastFailure: failed),
            ])
        status.lacksKey = true
        (status.lacksDeviceVotes, status.protocolVersion, status.diskFailures) = (true, 1, disks)
        status.tokenTimeout = .seconds(3)
        status.pauses = [.init(node: "beta", kind: .stall, duration: .milliseconds(1700), age: .seconds(9))]
        status.delayedRestarts = [.init(resource: "web", node: "beta", failures: 4, wait: .milliseconds(1500))]
        status.network = NetworkCondition(reportingNodes: ["beta"], links: [0])
        status.disabledAtBoot = ["beta"]
        status.defects = ["beta": NodeDefects(invariantViolations: 2, daemonCrashTime: 3, schedulerCrashTime: 4)]
        (status.pacemakerNodes, status.excludedNodes, status.clockDifferences) = (["a"], ["c": "silent"], ["beta": -9])
        let outcome = FencingOutcome(
            requests: [], target: "a", action: .off, result: failed, executor: "beta", devices: [], origin: "beta",
            client: "root", completed: WallTime(seconds: 60))
        let pairs: [(ClientRequest, ClientResponse)] = [
            (.status, .status(status)), (.fencingHistory, .fencingHistory([outcome])), (.shutDown, .done),
            (.network, .network(NetworkMap(nodes: [.init(name: "beta")]))),
            (.changeCIB([.bump], expectedVersion: nil), .changed(.initial, isDurable: false, diskFailures: disks)),
        ]
        for (request, response) in pairs {
            #expect(
                ClientResponse(try JSON(parsing: EncodedResponse(response, to: request).body), to: request) == response)
        }
    }
}
