import APIMessages
import Agents
import Basics
import Executor
import Fencing
import Incidents
import XMLTree

@testable import CIB
@testable import ResourceManager

/// At least one message of every kind, with every optional part. `Samples/` has their bytes, in this order: only append.
enum MessageSamples {
    static let all = version4 + [.manager(.facts(XMLElement("facts", ["quorum": "present"])))]

    static let version4: [ClusterMessage] =
        replicaMessages.map { .replica($0) }
        + (managerMessages + [.hello(fullHello)] + addedInVersion2 + [.enabledAtBoot(false)] + addedInVersion4)
        .map { .manager($0) }

    private static var addedInVersion4: [ManagerMessage] {
        var (hello, holding) = (fullHello, Holding("n2", incarnation: 5))
        (holding.ring, holding.state, holding.leftRunning) = (12, .down(.stopped), ["web"])
        (holding.host, holding.announcesDeparture) = (HostIdentity(machine: 1, boot: 2), true)
        hello.details = .init(host: HostIdentity(machine: 3, boot: 4), hasWatchdog: true)
        hello.fencing.holdings = [holding, Holding("n3")]
        hello.fencing.history = managerMessages.compactMap {
            guard case .fencingFinished(var outcome) = $0 else { return nil }
            outcome.wasTargetGone = true
            return outcome
        }
        hello.actions = managerMessages.compactMap {
            if case .execute(let order) = $0 { InFlightActions.Entry(order, from: NodeID(3)) } else { nil }
        }
        return [
            .hello(hello), .departing(.init(stage: .ready)),
            .departing(.init(stage: .final, leftRunning: ["web"], unrecorded: ["old"])),
            .defects(NodeDefects(invariantViolations: 1, daemonCrashTime: 2)),
            .findings(source: 1, [NodeFinding(subject: "web", kind: .unitEnabled, detail: "nginx.service")]),
            .runTask(NodeTask(.log, ["web"], input: "text"), node: NodeID(2), number: 7),
            .taskFinished(origin: NodeID(1), number: 7, isSuccess: true, text: "listening"),
            .deletedResources(XMLElement("deleted_resources", children: [XMLElement("operations", ["id": "web"])])),
            .retriesPlanned([PlannedRetry(resource: "web", wait: .seconds(5))]),
            .reloadService(ServiceReload(resource: "web", node: NodeID(2), key: "7.1")),
            .serviceReloaded(key: "7.1", failure: "no"),
            .fencingStepFinished(.init(request: .init("r"), number: 1), .poweredOff),
            .fencingEvidence(.init(request: .init("r"), evidence: .poweredOff(devices: ["a", "b"]))),
            .fencingEvidence(.init(request: .init("r"), evidence: .kernelPanic(device: "dump"))),
            .notification(.proposed(IncidentReport(subject: "n", state: .down, incident: "h"), id: "i")),
            .notification(.claimed(id: "i", recipient: "a")),
            .notification(.finished(id: "i", recipient: "a", isDelivered: true)),
        ]
    }

    private static var addedInVersion2: [ManagerMessage] {
        var hello = fullHello
        hello.proofs = [.init(node: NodeID(2), text: "off")]
        hello.witnessProblem = "no reply"
        let counted = managerMessages.compactMap { message -> ManagerMessage? in
            guard case .reported(var report) = message else { return nil }
            report.isCounted = true
            return .reported(report)
        }
        return [.hello(hello), .paused(NodePause(NodeID(2), .stall, .milliseconds(2500)))] + counted + remoteAttributes
            + [
                .witnessProblem("no reply"), .witnessProblem(nil), .changeFiles(order(.setWitness(nil))),
                .changeFiles(order(.setWitness(.init(lines: ["id: pair"], key: [1, 2])))),
            ]
    }

    private static var remoteAttributes: [ManagerMessage] {
        var hello = fullHello
        hello.remoteAttributes = [
            .init(node: "r1", generation: 3, name: "a", value: .text("1"), isFromHost: true),
            .init(node: "r2", generation: 0, name: "a", value: .removed, isFromHost: false),
        ]
        let change = NodeAttributeChange(node: "r1", name: "a", value: "1", lifetime: .reboot)
        return [.hello(hello), .attribute(AttributeUpdate(node: nil, change: change, number: 3))]
    }

    private static var replicaMessages: [ReplicaMessage] {
        var element = XMLElement("a", ["id": "1"], children: [XMLElement("b", ["x": "<"])])
        element.text = "text"
        element.insert(.comment("1"), at: 0)
        let operations: [CIBOperation] = [
            .create(element), .modify(element, in: .section(.status), allowsCreation: true),
            .modify(element, in: .xpath("//a")), .replace(element), .replace(element, allowsCreation: true),
            .delete(element), .deleteMatching(xpath: "//a"), .deleteMatching(xpath: "//a", all: true), .erase, .bump,
            .upgrade(), .upgrade(to: "pacemaker-3.9"),
            .patch(
                CIBPatch(
                    source: .initial, target: nil,
                    changes: [
                        .create(path: "/cib", position: 2, element), .delete(path: "/cib/x", position: nil),
                        .delete(path: "/cib/x", position: 4), .move(path: "/cib/x", position: 0),
                        .comment(path: "/cib", position: 1, "why"),
                        .modify(path: "/cib", [.init("a", "b"), .init("c", nil)]),
                    ])),
        ]
        let version = CIBVersion(adminEpoch: 1, epoch: 2, updates: .max)
        let origin = CIBOrigin(node: "n1", client: "crm", user: "ann", seconds: 5)
        let changes = [
            CIBChange(operations, expectedVersion: version, origin: origin),
            CIBChange(
                [.bump], isFromClient: true, subject: ACLSubject(user: "ann", groups: ["ops"]), origin: origin),
        ]
        return [
            .copy(ReplicaVersion(version: version, lineage: CIBLineage(9), digest: "d41d")),
            .document(element), .onDisk(.max, CIBLineage(7, reserved: .max)), .notStored(3, "full"),
        ]
            + changes.map {
                .change(.init(request: CIBRequestID(5), change: $0, isForCurrentGroup: $0.subject != nil))
            }
    }

    /// From a member that knows of fencing in progress.
    static var fullHello: Hello {
        var fencer = Fencer(settings: FencerSettings(nodeName: "n1"), generator: SeededGenerator(seed: 1))
        let device = FencingDevice(id: "d", agent: "fence_x", parameters: [.init("pcmk_host_list", "n2")])
        for event: Fencer.Event in [
            .configurationChanged(FencingConfiguration(devices: [device])),
            .membersChanged([FencingMember("n1", incarnation: 1)], controller: "n1"),
            .fencingRequested(
                FencingRequest(id: .init("a"), target: "n2", action: .off, origin: "n1", client: "controller")),
        ] { _ = fencer.receive(event, at: .origin, wallTime: WallTime(seconds: 0)) }
        var hello = Hello(incarnation: 7, joined: RingID(representative: NodeID(1), sequence: 12), isController: true)
        hello.startsInStandby = true
        hello.notes = [.init(node: "r1", name: "load", value: "5")]
        hello.registered = [XMLElement("primitive", ["id": "d"])]
        hello.fencing = .init(
            operations: fencer.operations, messages: [.fencingForgotten(target: "n3")])
        return hello
    }

    private static func order(_ step: ClusterFileChange.Step) -> ClusterFileRequest {
        ClusterFileRequest(change: ClusterFileChange(step, basis: 9), asker: NodeID(1), number: 2, isDryRun: false)
    }

    private static let managerMessages: [ManagerMessage] = [
        .hello(
            Hello(
                incarnation: 7, joined: RingID(representative: NodeID(1), sequence: 12), isController: true, name: "n1",
                processors: 96,
                attributes: [
                    .init(name: "a", policy: .init(delay: .seconds(5), set: "s"), value: .text("1")),
                    .init(name: "b", policy: .init(isPrivate: true), value: .removed),
                    .init(name: "c", policy: .init(), value: nil),
                ])
        ),
        .attribute(
            AttributeUpdate(
                node: NodeID(2), change: NodeAttributeChange(node: "n2", name: "a", value: "1", lifetime: .reboot),
                number: 3)),
        .execute(
            ActionRequest(
                node: NodeID(2), transition: 3, action: 4,
                request: OperationRequest(
                    resource: "web", agent: AgentReference(.ocf, provider: "heartbeat", "Dummy"), operation: "start",
                    attributes: [.init("CRM_meta_timeout", "20000"), .init("state", "ä")],
                    transitionKey: "4:3:0:uuid"), cancels: nil)),
        .reported(
            ActionReport(
                node: NodeID(2), transitionKey: "4:3:0:uuid",
                key: OperationKey(resource: "web", operation: "monitor", interval: .seconds(10)), status: .timedOut,
                code: .genericError, expectedCode: .ok, exitReason: "slow", ignoresFailure: true, isCancellation: false)
        ),
        .secret(
            Secret(
                resource: "d", parameter: "passwd", value: "ä", changed: WallTime(seconds: 5, nanoseconds: 999_999_999)),
            number: 7),
        .secret(Secret(resource: "d", parameter: "p", value: nil, changed: WallTime(seconds: 5)), number: 0),
        .fencingRegistered(XMLElement("primitive", ["id": "d"]), number: 7), .fencingForgotten(target: "n2"),
        .fencingForgotten(target: nil),
        .deviceCheckRequested(DeviceCheck(device: "d", target: "n2", executor: "n1", origin: "n3", number: 5)),
        .deviceChecked(
            DeviceCheck(device: "d", target: "n2", executor: "n1", origin: "n3", number: 5), complaint: "no"),
        .changeFiles(
            ClusterFileRequest(
                change: ClusterFileChange(
                    .add(NamedNode(id: NodeID(3), name: "n3"), addresses: ["10.0.0.3", "fd00::3"]), basis: 9),
                asker: NodeID(1), number: 2, isDryRun: true)),
        .changeFiles(order(.setAddresses(NamedNode(id: NodeID(3), name: "n3"), ["10.0.0.4"]))),
        .changeFiles(order(.setName("pair"))), .changeFiles(order(.setKey([0, 255, 7]))),
        .changedFiles(
            ClusterFileRequest(
                change: ClusterFileChange(.remove(NamedNode(id: NodeID(3), name: "n3")), basis: 9), asker: NodeID(1),
                number: 2, isDryRun: false), refusal: "no"),
        .forget(resource: "web", node: NodeStateID("r1")), .shutDown(NodeID(9)),
        .activity(
            ActivityAnnouncement(
                activity: .transition(id: 1, completed: 2, actions: 3),
                version: CIBVersion(adminEpoch: 1, epoch: 2, updates: 3), requestCount: 5)),
        .attributeNoted(.init(node: "r1", name: "load", value: "5"), number: 7),
        .attributeNoted(.init(node: "1", name: "load", value: nil), number: 0), .reconsider(reason: "because"),
        .load(.moderate),
        .clock(WallTime(seconds: 1_700_000_000)),
        .fencingWanted(
            FencingRequest(
                id: .init("a"), target: "n2", targetIncarnation: TargetIncarnation(incarnation: 7, isLost: true),
                purpose: .order,
                action: .off, delay: nil, origin: "n1", client: "root"),
            isConfirmation: true),
        .fencingStepRequested(
            FencingStep(
                id: .init(request: .init("a"), number: 1), device: "d", target: "n2", action: .reboot,
                timeout: .seconds(60), delay: .seconds(1)), executor: "n3"),
        .fencingStepFinished(.init(request: .init("a"), number: 1), .failed(reason: "no")),
        .fencingFinished(
            FencingOutcome(
                requests: [.init("a"), .init("b")], target: "n2", action: .reboot, result: .failed(reason: "x"),
                executor: "n1", devices: ["d"], origin: "n1", client: "controller", completed: WallTime(seconds: 5))),
    ]
}
