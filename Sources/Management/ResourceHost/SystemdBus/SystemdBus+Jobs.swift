package import Basics
internal import Linux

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
