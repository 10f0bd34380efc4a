internal import Basics

/// Takes random walks through models that combine all kinds of fault, and are far too large for `PairExploration`.
///
/// Each walk has its own selection of faults. Otherwise the most disruptive ones would keep the nodes from ever getting
/// far.
///
/// - Source: Groce et al., "Swarm Testing", ISSTA 2012.
struct PairSampling {
    private static let walkLength = 250

    /// The steps of a counterexample from which no single step can be removed, followed by the property that it violates.
    private(set) var counterexample: [String]?

    /// Takes one walk for each seed, and stops at the first counterexample.
    init(seeds: Range<UInt64>) {
        for seed in seeds {
            var generator = SeededGenerator(seed: seed)
            let model = Self.model(using: &generator)
            guard let events = Self.failingWalk(in: model, using: &generator) else { continue }
            let shortened = Self.shortened(events, in: model)
            var state = model.initialState
            model.run(shortened, on: &state)
            counterexample =
                ["walk \(seed) begins at the origin \(model.origin)"] + model.trace(of: shortened)
                + [Self.violation(in: state, of: model) ?? ""]
            return
        }
    }

    private static func model(using generator: inout SeededGenerator) -> PairModel {
        let hasTime = generator.chance(0.3)
        return PairModel(
            origin: [.setup, .paired, .paired, .split][generator.below(4)],
            faults: PairModel.Faults(rawValue: generator.below(1 << 16)), hasTime: hasTime, rings: 20, writes: 100,
            starts: 10, recordLosses: UInt8(generator.below(3)), slowTicks: hasTime ? UInt8(generator.below(2)) : 0)
    }

    private static func failingWalk(in model: PairModel, using generator: inout SeededGenerator) -> [PairEvent]? {
        var (state, walk) = (model.initialState, [PairEvent]())
        let faultRate = [0.03, 0.1, 0.3][generator.below(3)]
        var stalled: UInt64 = 0
        for _ in 0..<walkLength {
            // About a quarter of the activities are stalled at any time, which produces long delays.
            if generator.chance(0.05) { stalled = generator.next() & generator.next() }
            let events = model.events(in: state).filter {
                $0.activity.map { stalled >> $0 & 1 == 0 } ?? generator.chance(faultRate)
            }
            guard !events.isEmpty else { continue }
            let event = events[generator.below(events.count)]
            walk.append(event)
            model.apply(event, to: &state)
            if model.violation(in: state) != nil { break }
        }
        return violation(in: state, of: model) == nil ? nil : walk
    }

    private static func violation(in state: PairState, of model: PairModel) -> String? {
        model.violation(in: state) ?? (model.hasTime ? nil : model.deadlock(in: model.calmed(state)))
    }

    /// Removes steps, and those that then become impossible, for as long as the violation remains.
    private static func shortened(_ events: [PairEvent], in model: PairModel) -> [PairEvent] {
        for index in events.indices.reversed() {
            var (state, rest) = (model.initialState, [PairEvent]())
            for event in events[..<index] + events[(index + 1)...] where model.events(in: state).contains(event) {
                model.apply(event, to: &state)
                rest.append(event)
            }
            if violation(in: state, of: model) != nil { return shortened(rest, in: model) }
        }
        return events
    }
}

extension PairEvent {
    /// A number below 64 for the thread, disk or network path that takes this step, or `nil` if the step is a fault.
    fileprivate var activity: UInt8? {
        switch self {
        case .formRing, .loseRecord, .strayRequestArrives: nil
        case .tick: 0
        case .node(let node, let action): action.activity.map { $0 * 2 + node }
        }
    }
}

extension PairEvent.Action {
    fileprivate var activity: UInt8? {
        switch self {
        case .start(.none): 1
        case .receiveToken, .synchronize: 2
        case .announceHandover, .receiveHandover, .giveUpOnDisk: 3
        case .stopResources, .reportStop: 4
        case .writeMemory, .storeCIB: 5
        case .pingWithoutLease, .pingLate: 6
        case .send(let hasLease), .exchange(let hasLease): hasLease ? 7 : 8
        case .reachWitness: 9
        case .receiveReply: 10
        case .giveUp, .retransmit: 11
        case .losePower, .crash, .shutDown, .shutDownLeavingResources, .exit, .start, .receiveDuplicateToken,
            .leaveRing, .confirmPeerDown, .failToStoreCIB:
            nil
        }
    }
}
