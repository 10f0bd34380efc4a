package import Basics
internal import CSystemd
internal import Glibc
package import Linux

/// A connection to systemd that never blocks. Use it only on the thread of its event loop.
///
/// It connects when it is first needed, and again whenever the connection is lost, as it is when systemd re-executes
/// itself. Like systemctl, root talks to systemd directly, and so does not depend on a D-Bus broker.
///
/// - Source: org.freedesktop.systemd1(5); sd-bus(3).
package final class SystemdBus {
    package typealias Reply = Result<[BusValue], BusFailure>

    package enum Event {
        case signal(BusSignal)
        /// systemd has answered on a new connection. Signals may have been missed before it.
        case connected
    }

    /// Identifies a call, a job or an observer, for ``cancel(_:)``.
    package struct Ticket: Hashable {
        fileprivate let number: UInt64
    }

    private struct Call {
        let method: BusMethod
        let timer: TimerID
        let completion: (Reply) -> Void
    }

    private static let privateSocket = "/run/systemd/private"
    /// The errors with which a broker or sd-bus says that systemd is away.
    private static let absences: Set = ["ServiceUnknown", "NameHasNoOwner", "NoReply", "Disconnected", "TimedOut"]
    private static let retryDelays = Duration.milliseconds(20)...Duration.milliseconds(500)

    let loop: EventLoop
    private var connection: (bus: OpaquePointer, descriptor: Int32)?
    private var calls: [Ticket: Call] = [:]
    /// The calls that were sent on this connection, by serial number.
    private var sent: [UInt64: Ticket] = [:]
    /// The serial number of this connection's `Subscribe` call.
    private var subscription: UInt64?
    private var observers: [Ticket: (Event) -> Void] = [:]
    private var lastTicket: UInt64 = 0
    private var wakeUp: TimerID?
    private var retryDelay = SystemdBus.retryDelays.lowerBound

    package init(loop: EventLoop) { self.loop = loop }

    deinit {
        for call in calls.values { loop.cancel(call.timer) }
        if let wakeUp { loop.cancel(wakeUp) }
        disconnect()
    }

    /// Whether systemd is this host's service manager.
    ///
    /// - Source: sd_booted(3).
    package static var isBooted: Bool { access("/run/systemd/system", F_OK) == 0 }

    /// Why systemd can never be reached from this process, or `nil` if it can.
    package static var obstacle: String? { isBooted ? libraryError : "systemd is not running on this node" }

    private static let libraryError = lockstep_load_systemd().map { "cannot load libsystemd: " + String(cString: $0) }

    /// Calls a method. While systemd is away, the call waits. If the connection is lost before the reply, the call is
    /// sent again, so systemd may receive it twice.
    ///
    /// - Parameter completion: Called once unless the call is canceled, and never before this method has returned.
    @discardableResult
    package func call(_ method: BusMethod, until deadline: Instant, completion: @escaping (Reply) -> Void) -> Ticket {
        let (ticket, obstacle) = (nextTicket(), connection == nil ? Self.obstacle : nil)
        let timer = loop.schedule(at: obstacle == nil ? deadline : .now()) { [unowned self] in
            finish(ticket, .failure(obstacle.map(BusFailure.noSystemd) ?? .timedOut))
        }
        calls[ticket] = Call(method: method, timer: timer, completion: completion)
        if obstacle == nil { wake(after: .zero) }
        return ticket
    }

    /// Passes all of systemd's signals to `observer`, and keeps the connection up, until the ticket is canceled.
    package func observe(_ observer: @escaping (Event) -> Void) -> Ticket {
        let ticket = nextTicket()
        observers[ticket] = observer
        if connection == nil, Self.obstacle == nil { wake(after: .zero) }
        return ticket
    }

    /// Removes an observer, or forgets a call. A call that has already been sent still takes effect.
    package func cancel(_ ticket: Ticket) {
        observers[ticket] = nil
        if let call = calls.removeValue(forKey: ticket) { loop.cancel(call.timer) }
    }

    private func nextTicket() -> Ticket {
        lastTicket += 1
        return Ticket(number: lastTicket)
    }

    private func finish(_ ticket: Ticket, _ reply: Reply) {
        guard let call = calls.removeValue(forKey: ticket) else { return }
        loop.cancel(call.timer)
        call.completion(reply)
    }

    // MARK: - The connection

    private func wake(after delay: Duration) {
        guard wakeUp == nil else { return }
        wakeUp = loop.schedule(after: delay) { [weak self] in
            guard let self else { return }
            wakeUp = nil
            if connection == nil, calls.isEmpty, observers.isEmpty { return }
            guard connection != nil || connect() else { return retryLater() }
            sendWaitingCalls()
            processMessages()
        }
    }

    private func connect() -> Bool {
        var bus: OpaquePointer?
        let isDirect = geteuid() == 0 && access(Self.privateSocket, F_OK) == 0
        let isOpen =
            isDirect
            ? sd_bus_new(&bus) >= 0 && sd_bus_set_address(bus, "unix:path=" + Self.privateSocket) >= 0
                && sd_bus_start(bus) >= 0 : sd_bus_open_system(&bus) >= 0
        guard isOpen, let bus else {
            sd_bus_close_unref(bus)
            return false
        }
        connection = (bus, sd_bus_get_fd(bus))
        if !isDirect {
            _ = send(.addMatch("sender='\(BusMethod.systemd)'"))
            _ = send(.addMatch("member='NameOwnerChanged',arg0='\(BusMethod.systemd)'"))
        }
        subscription = try? send(.manager("Subscribe")).get()
        return true
    }

    private func disconnect() {
        guard let (bus, descriptor) = connection else { return }
        (connection, sent, subscription) = (nil, [:], nil)
        loop.unwatch(descriptor)
        sd_bus_close_unref(bus)
    }

    private func retryLater() {
        disconnect()
        wake(after: retryDelay)
        retryDelay = min(retryDelay * 2, Self.retryDelays.upperBound)
    }

    // MARK: - Messages

    private func sendWaitingCalls() {
        for ticket in Set(calls.keys).subtracting(sent.values).sorted(by: { $0.number < $1.number }) {
            guard let call = calls[ticket] else { continue }
            switch send(call.method) {
            case .success(let serial): sent[serial] = ticket
            case .failure(.timedOut): return retryLater()
            case .failure(let failure): finish(ticket, .failure(failure))
            }
        }
    }

    /// Queues a method call, and returns its serial number. The failure is `.timedOut` if the connection is broken.
    private func send(_ method: BusMethod) -> Result<UInt64, BusFailure> {
        var (created, serial): (OpaquePointer?, UInt64) = (nil, 0)
        defer { sd_bus_message_unref(created) }
        guard let bus = connection?.bus else { return .failure(.timedOut) }
        let result = sd_bus_message_new_method_call(
            bus, &created, method.peer, method.path, method.interface, method.name)
        guard result >= 0 || result == -EINVAL else { return .failure(.timedOut) }
        guard let message = created, method.arguments.allSatisfy({ $0.append(to: message) }) else {
            return .failure(.refused(name: "InvalidArgs", message: "the arguments of \(method.name) are not valid"))
        }
        return sd_bus_send(bus, message, &serial) >= 0 ? .success(serial) : .failure(.timedOut)
    }

    private func processMessages() {
        guard let (bus, descriptor) = connection else { return }
        var result: Int32 = 1
        // A reload sends several signals for every unit. The limit gives the loop's other work its turn.
        for _ in 0..<200 where result > 0 {
            var message: OpaquePointer?
            result = sd_bus_process(bus, &message)
            if let message, !handle(message) { result = -1 }
            sd_bus_message_unref(message)
        }
        let events = sd_bus_get_events(bus)
        guard result >= 0, events >= 0 else { return retryLater() }
        if result > 0 { wake(after: .zero) }
        let readiness: Readiness = events & POLLOUT != 0 ? [.readable, .writable] : .readable
        do { try loop.watch(descriptor, for: readiness) { [weak self] _ in self?.processMessages() } } catch {
            retryLater()
        }
    }

    /// Delivers a reply or a signal. Returns `false` if it shows that systemd has gone away.
    private func handle(_ message: OpaquePointer) -> Bool {
        var serial: UInt64 = 0
        guard sd_bus_message_get_reply_cookie(message, &serial) >= 0 else {
            guard let signal = BusSignal(message) else { return true }
            if signal.name == "NameOwnerChanged" || signal.name == "Disconnected" { return false }
            notify(.signal(signal))
            return true
        }
        let error = sd_bus_message_get_error(message).map { error in
            (
                name: error.pointee.name.flatMap { String(cString: $0).split(separator: ".").last.map(String.init) },
                message: error.pointee.message.map { String(cString: $0) }
            )
        }
        if let name = error?.name, Self.absences.contains(name) { return false }
        if serial == subscription {
            retryDelay = Self.retryDelays.lowerBound
            notify(.connected)
        } else if let ticket = sent.removeValue(forKey: serial) {
            let failure = error.map { BusFailure.refused(name: $0.name ?? "", message: $0.message ?? "") }
            finish(ticket, failure.map(Reply.failure) ?? .success(BusValue.readAll(from: message)))
        }
        return true
    }

    private func notify(_ event: Event) {
        // An observer may cancel another.
        for ticket in Array(observers.keys) { observers[ticket]?(event) }
    }
}

// MARK: - Jobs

extension SystemdBus {
    /// Calls a method that returns a job, such as `StopUnit`, and waits until the job has ended.
    ///
    /// - Parameter completion: Receives the job's result, such as `done`, `failed`, `canceled` or `dependency`, or
    ///   `nil` if the job ended while the connection was down.
    package func runJob(
        _ method: BusMethod, until deadline: Instant, completion: @escaping (Result<String?, BusFailure>) -> Void
    ) {
        var (job, observer, timer): (String?, Ticket?, TimerID?)
        let finish = { [weak self] (result: Result<String?, BusFailure>) in
            guard let self, let ticket = observer else { return }
            observer = nil
            cancel(ticket)
            if let timer { loop.cancel(timer) }
            completion(result)
        }
        timer = loop.schedule(at: deadline) { finish(.failure(.timedOut)) }
        observer = observe { [unowned self] event in
            guard let job else { return }
            switch event {
            case .signal(let signal):
                guard signal.name == "JobRemoved", signal.arguments.count == 4, signal.arguments[1].text == job else {
                    return
                }
                finish(.success(signal.arguments[3].text))
            case .connected:
                call(.properties(at: job, "GetAll", [.string("")]), until: deadline) {
                    if case .failure(.refused) = $0 { finish(.success(nil)) }
                }
            }
        }
        call(method, until: deadline) { reply in
            switch reply {
            case .success(let values): job = values.first?.text
            case .failure(let failure): finish(.failure(failure))
            }
        }
    }

    /// Creates a scope unit that contains `processes`, and waits until they are in its control group.
    ///
    /// - Parameters:
    ///   - name: The unit's name, which ends in `.scope`.
    ///   - properties: Further properties, such as `("Delegate", .bool(true))`.
    ///   - completion: Receives `nil` on success. If the scope exists, the failure is named `UnitExists`.
    package func startScope(
        _ name: String, processes: [Int32], properties: [(name: String, value: BusValue)] = [],
        until deadline: Instant, completion: @escaping (BusFailure?) -> Void
    ) {
        let method = BusMethod.manager(
            "StartTransientUnit", .string(name), .string("fail"),
            .properties([("PIDs", Self.list(of: processes))] + properties), .array(of: "(sa(sv))", []))
        let failed = BusFailure.refused(name: "JobFailed", message: "systemd could not start \(name)")
        runJob(method, until: deadline) { [unowned self] result in
            switch result {
            case .failure(let failure): completion(failure)
            case .success(let result?): completion(result == "done" ? nil : failed)
            case .success(nil):
                call(.property("ActiveState", of: "Unit", ofUnit: name), until: deadline) {
                    completion($0 == .success([.string("active")]) ? nil : failed)
                }
            }
        }
    }

    /// Moves processes into the control group of an active unit, which must have `Delegate=yes`.
    ///
    /// - Parameters:
    ///   - subgroup: An absolute path below the unit's control group, or an empty string for the group itself.
    ///   - completion: Receives `nil` on success. If the unit is not loaded, the failure is named `NoSuchUnit`.
    package func attach(
        _ processes: [Int32], toUnit name: String, subgroup: String = "", until deadline: Instant,
        completion: @escaping (BusFailure?) -> Void
    ) {
        let method = BusMethod.manager(
            "AttachProcessesToUnit", .string(name), .string(subgroup), Self.list(of: processes))
        call(method, until: deadline) { reply in
            if case .failure(let failure) = reply { completion(failure) } else { completion(nil) }
        }
    }

    private static func list(of processes: [Int32]) -> BusValue {
        .array(of: "u", processes.map { .uint32(UInt32(bitPattern: $0)) })
    }
}
