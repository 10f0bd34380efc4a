internal import Agents
internal import Basics

/// The `EvidenceCollector` of the member that this node watches, and one for each absent node of interest.
struct EvidenceCollectors: Sendable {
    typealias Effect = Fencer.Effect

    private let settings: FencerSettings
    private var member: EvidenceCollector
    private var absent: [EvidenceCollector] = []
    /// The operations whose members have been told what is known, since the membership last changed.
    private var reported: Set<FencingRequest.ID> = []

    init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        member = EvidenceCollector(settings: settings, generator: generator)
    }

    var statusQueries: [AgentRunID: DeviceAnswers.Subject] {
        Dictionary(member.statusQueries + absent.flatMap(\.statusQueries)) { $1 }
    }

    // MARK: - Events. The caller must call `advance` after each of them.

    mutating func watch(_ name: String?, at now: Instant) -> [Effect] {
        let (effects, previous) = member.watch(name, at: now)
        absent.removeAll { $0.subject == .lost && $0.node == name }
        if let previous { absent = absent.filter { $0.node != previous.node } + [previous] }
        return effects
    }

    mutating func suspect(_ suspicion: Suspicion?, at now: Instant) -> [Effect] { member.suspect(suspicion, at: now) }

    mutating func setLateNodes(_ names: [String]) {
        absent.removeAll { $0.subject == .late && !names.contains($0.node ?? "") }
        for name in names where !absent.contains(where: { $0.subject == .late && $0.node == name }) {
            absent = absent.filter { $0.node != name } + [EvidenceCollector(lateNode: name, settings: settings)]
        }
    }

    mutating func membersChanged(_ members: [FencingMember]) {
        reported = []
        absent.removeAll { collector in collector.subject == .lost && members.contains { $0.name == collector.node } }
    }

    mutating func devicesChanged(_ changed: [String], at now: Instant) -> [Effect] {
        member.devicesChanged(changed, at: now) + absent.indices.flatMap { absent[$0].devicesChanged(changed, at: now) }
    }

    mutating func timerFired(_ timer: Fencer.Timer) {
        if timer == member.timer { member.timerFired() }
        for index in absent.indices where absent[index].timer == timer { absent[index].timerFired() }
    }

    /// Returns `nil` if the run is not one of the queries.
    mutating func agentFinished(_ run: AgentRunID, _ outcome: AgentOutcome, _ context: FencerContext) -> [Effect]? {
        for index in absent.indices {
            if let effects = absent[index].agentFinished(run, outcome, context) { return effects }
        }
        return member.agentFinished(run, outcome, context)
    }

    /// Starts and kills queries, and tells the members what is known about the targets of their operations.
    mutating func advance(
        _ operations: [FencingOperation], _ runner: DeviceRunner, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        let open = operations.filter {
            $0.wantsEvidence && context.incarnation(of: $0.request.target) == nil
        }
        let activity = EvidenceCollector.Activity(
            fenced: operations.filter { !$0.request.completesReboot }.map(\.request.target),
            targets: open.map(\.request.target),
            busyDevices: runner.busyDevices + Self.devicesInUse(operations, context),
            failingDevices: runner.failingDevices)
        var effects = member.advance(activity, context, &runIDs)
        for index in absent.indices { effects += absent[index].advance(activity, context, &runIDs) }
        reported.formIntersection(open.map(\.request.id))
        for request in open.map(\.request) {
            let collector = absent.first { $0.subject == .lost && $0.node == request.target }
            guard let evidence = collector?.finding(at: context.now), reported.insert(request.id).inserted else {
                continue
            }
            effects.append(.reportEvidence(FencingEvidence(request: request.id, evidence: evidence)))
        }
        return effects
    }

    /// Returns the devices that any member is running, or is about to run without a delay.
    private static func devicesInUse(_ operations: [FencingOperation], _ context: FencerContext) -> [String] {
        operations.compactMap(\.openStep).filter { context.longestDelay(of: $0) == .zero }.map(\.device)
    }
}
