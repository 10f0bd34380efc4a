internal import AISServices
internal import Basics

/// A client of the AIS services. It has one session, and does one thing after another until that ends.
final class SimulatedApplication {
    enum Task: CaseIterable { case lock, increment, send, receive }

    private static let queue = AISName("queue")

    let node: Int
    let session: SessionID
    /// Whether it behaves like `lockstep lock`, which stops at once when it loses its lock. Other applications are slow to
    /// notice that.
    let handlesRevocation: Bool
    private(set) var isIdle = false
    private(set) var isConnected = true
    private unowned let world: AISSimulation
    private var lastID: UInt64 = 0
    private var awaited: (service: ServiceKind, handle: (AISError?, inout ByteReader) throws -> Void)?
    private var isReceiving = false

    init(node: Int, session: SessionID, handlesRevocation: Bool, world: AISSimulation) {
        self.node = node
        self.session = session
        self.handlesRevocation = handlesRevocation
        self.world = world
    }

    func start() {
        call(.session, SessionOperation.hello) {
            $0.write(SessionOperation.clientProtocolVersion)
            $0.write(handlesRevocation)
        } then: { [self] error, _ in
            if error == nil { rest() } else { world.close(self) }
        }
    }

    /// Stops sending requests and reading replies.
    func disconnect() {
        if isConnected, isReceiving { world.checker.receiveInterrupted() }
        (isConnected, awaited) = (false, nil)
    }

    func receive(_ reply: ServerFrame) {
        guard isConnected else { return }
        guard reply.id == lastID, let (service, handle) = awaited.take() else {
            return world.checker.report(.integrity, at: world.now, "a request on \(session.node) was answered twice")
        }
        if reply.error == nil, service != .session { world.acknowledged(on: node) }
        var reader = ByteReader(reply.body[...])
        do { try handle(reply.error, &reader) } catch {
            world.checker.report(.integrity, at: world.now, "a reply on \(session.node) is malformed: \(error)")
        }
    }

    private func call(
        _ service: ServiceKind, _ operation: some RawRepresentable<UInt16>, body: (inout ByteWriter) -> Void,
        then handle: @escaping (AISError?, inout ByteReader) throws -> Void
    ) {
        guard isConnected else { return }
        lastID += 1
        awaited = (service, handle)
        let frame = ClientFrame(
            id: lastID, service: service, operation: operation.rawValue, body: ByteWriter.bytes(body))
        world.submit(frame, from: self)
    }

    private func rest() {
        isIdle = !world.isBusy
        if isIdle { return }
        world.wait(upTo: .milliseconds(400)) { [self] in
            guard isConnected else { return }
            if world.isBusy { perform(Task.allCases[world.generator.below(Task.allCases.count)]) } else { rest() }
        }
    }

    func perform(_ task: Task) {
        isIdle = false
        switch task {
        case .lock: lock()
        case .increment: increment()
        case .send: send()
        case .receive: openQueue()
        }
    }

    private func lock() {
        let name = "lock \(world.generator.below(2))"
        let request = NamedLockRequest(name: AISName(name), lockID: 1, timeout: 2_000_000_000)
        call(.locks, LockOperation.acquire, body: request.write) { [self] error, reader in
            guard error == nil, case let result = try LockResult(from: &reader), result.status == .granted else {
                return rest()
            }
            world.granted(name, to: self, token: result.token)
            world.wait(upTo: .milliseconds(world.generator.chance(0.2) ? 5000 : 200)) { [self] in
                release(.locks, LockOperation.release)
            }
        }
    }

    /// Gives up lock 1 or queue handle 1.
    private func release(_ service: ServiceKind, _ operation: some RawRepresentable<UInt16>) {
        guard isConnected else { return }
        world.checker.released(by: session)
        call(service, operation) {
            $0.write(UInt64(1))
        } then: { [self] error, _ in
            if error == .tryAgain {
                world.wait(upTo: .milliseconds(300)) { [self] in release(service, operation) }
            } else {
                rest()
            }
        }
    }

    /// Adds 1 to the shared counter with compare-and-set.
    private func increment() {
        let (generation, floor) = (world.checker.generation, world.checker.counter)
        func writeSection(to writer: inout ByteWriter) {
            AISName("state").write(to: &writer)
            writer.write("counter")
        }
        call(.checkpoints, CheckpointOperation.get, body: writeSection) { [self] error, reader in
            guard error == nil || error == .notExist else { return rest() }
            var data = ByteReader(error == nil ? try reader.readBytes()[...] : [])
            let value: UInt64 = error == nil ? try data.read() : 0
            if generation == world.checker.generation { world.checker.read(value, floor: floor, at: world.now) }
            call(.checkpoints, CheckpointOperation.put) { writer in
                writeSection(to: &writer)
                writer.writeBytes(ByteWriter.bytes { $0.write(value + 1) })
                writer.write((value == 0 ? PutCondition.ifAbsent : .ifEqual).rawValue)
                if value > 0 { writer.writeBytes(ByteWriter.bytes { $0.write(value) }) }
            } then: { [self] error, _ in
                if error == nil, generation == world.checker.generation {
                    world.checker.incremented(to: value + 1, at: world.now)
                }
                rest()
            }
        }
    }

    private func send() {
        let number = world.checker.newMessage()
        call(.queues, QueueOperation.send) { writer in
            Self.queue.write(to: &writer)
            QueueMessage(data: ByteWriter.bytes { $0.write(number) }).write(to: &writer)
        } then: { [self] error, _ in
            if error == nil { world.checker.queued(number) }
            rest()
        }
    }

    private func openQueue() {
        call(.queues, QueueOperation.open) { writer in
            writer.write(UInt64(1))
            Self.queue.write(to: &writer)
            writer.write(QueueOpenFlags.create.rawValue)
            QueueAttributes(isPersistent: true, size: 1 << 20).write(to: &writer)
        } then: { [self] error, _ in
            guard error == nil else { return rest() }
            world.granted("the queue", to: self, token: nil)
            receiveMessages()
        }
    }

    /// Empties the queue, and closes it. While faults are injected, it may close the queue earlier.
    private func receiveMessages() {
        isReceiving = true
        call(.queues, QueueOperation.receive) { writer in
            writer.write(UInt64(1))
            writer.write(UInt8(0))
            for ticketSizeAndTimeout: UInt64 in [0, 8, 0] { writer.write(ticketSizeAndTimeout) }
        } then: { [self] error, reader in
            isReceiving = false
            if error == nil {
                _ = try (reader.read(Int64.self), reader.read(UInt64.self))
                var data = ByteReader(try QueueMessage(from: &reader).data[...])
                world.checker.received(try data.read(), at: world.now)
                if !world.isBusy || world.generator.chance(0.5) { return receiveMessages() }
            }
            release(.queues, QueueOperation.close)
        }
    }
}
