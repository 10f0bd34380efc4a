package import Basics
internal import Linux

/// Keeps the history of some units up to date from systemd's signals. Use it only on the thread of its bus.
package final class UnitObserver {
    package enum Event {
        /// A signal has changed the history of this unit.
        case changed(unit: String)
        /// Signals may have been missed, or unit files have changed, so the units should be read again.
        case outdated
    }

    private static let changeTime = "StateChangeTimestampMonotonic"

    private let bus: SystemdBus
    private let report: (Event) -> Void
    private var histories: [String: UnitHistory] = [:]
    /// The followed names by the object path of their unit. Aliases share a path.
    private var names: [String: Set<String>] = [:]
    /// When each unit had last changed its state, according to the last time that all its properties were read.
    private var changeTimes: [String: BusValue] = [:]
    private var subscription: SystemdBus.Ticket?

    package init(bus: SystemdBus, report: @escaping (Event) -> Void) {
        self.bus = bus
        self.report = report
    }

    deinit { if let subscription { bus.cancel(subscription) } }

    /// The history of a unit that has been read and not forgotten.
    package subscript(unit: String) -> UnitHistory? { histories[unit] }

    /// Reads a unit's state, and follows the unit from then on. A name that systemd rejects is a missing unit.
    @discardableResult package func read(
        _ unit: String, until deadline: Instant, completion: @escaping (Result<UnitHistory, BusFailure>) -> Void
    ) -> SystemdBus.Ticket {
        if subscription == nil { subscription = bus.observe { [weak self] in self?.handle($0) } }
        return bus.call(.properties(ofUnit: unit), until: deadline) { [weak self] reply in
            guard let self else { return }
            var (state, properties) = (UnitState(), [String: BusValue]())
            switch reply {
            case .success(let values): properties = values.first?.dictionary ?? [:]
            case .failure(.refused(name: "UnknownObject", _)), .failure(.refused(name: "InvalidArgs", _)): break
            case .failure(let failure): return completion(.failure(failure))
            }
            state.update(properties)
            var history = histories[unit] ?? UnitHistory()
            if history.state.id != state.id {
                forget(unit)
                names[BusMethod.path(ofUnit: state.id), default: []].insert(unit)
            }
            history.record(state, isNext: false, at: .now())
            (histories[unit], changeTimes[unit]) = (history, properties[Self.changeTime])
            completion(.success(history))
        }
    }

    /// Asks systemd whether a unit has been active ever since it was read. That relies on no signal, and takes a fraction of
    /// the work of `read`.
    ///
    /// - Parameter completion: Receives the unit's history if so, and otherwise `nil`.
    /// - Returns: `nil`, without asking, if the unit is not known to be active.
    func confirmActive(_ unit: String, until deadline: Instant, completion: @escaping (UnitHistory?) -> Void)
        -> SystemdBus.Ticket?
    {
        guard histories[unit]?.state.isUp == true, let known = changeTimes[unit] else { return nil }
        // systemd does not note the time of a change that happens while it reloads. It answers in order.
        var isActive = false
        bus.call(.property("ActiveState", of: "Unit", ofUnit: unit), until: deadline) {
            isActive = (try? $0.get()) == [.string("active")]
        }
        return bus.call(.property(Self.changeTime, of: "Unit", ofUnit: unit), until: deadline) { [weak self] in
            completion(isActive && (try? $0.get()) == [known] ? self?.histories[unit] : nil)
        }
    }

    package func forget(_ unit: String) {
        changeTimes[unit] = nil
        guard let history = histories.removeValue(forKey: unit) else { return }
        let path = BusMethod.path(ofUnit: history.state.id)
        names[path]?.remove(unit)
        if names[path]?.isEmpty == true { names[path] = nil }
    }

    private func handle(_ event: SystemdBus.Event) {
        guard case .signal(let signal) = event else { return report(.outdated) }
        switch signal.name {
        case "PropertiesChanged":
            guard names[signal.path] != nil, signal.arguments.count > 1 else { return }
            let properties = signal.arguments[1].dictionary
            change(at: signal.path) { history in
                var state = history.state
                state.update(properties)
                history.record(state, isNext: true, at: .now())
            }
        case "JobNew", "JobRemoved":
            guard signal.arguments.count > 2, let unit = signal.arguments[2].text else { return }
            let result = signal.arguments.dropFirst(3).first?.text
            change(at: BusMethod.path(ofUnit: unit)) { history in
                if let result { history.jobEnded(result: result) } else { history.jobBegan() }
            }
        case "Reloading": if signal.arguments == [.bool(false)] { report(.outdated) }
        case "UnitFilesChanged": report(.outdated)
        default: break
        }
    }

    private func change(at path: String, _ change: (inout UnitHistory) -> Void) {
        for unit in names[path] ?? [] {
            guard var history = histories[unit] else { continue }
            change(&history)
            if histories.updateValue(history, forKey: unit) != history { report(.changed(unit: unit)) }
        }
    }
}
