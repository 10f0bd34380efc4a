package import Basics

extension FencingAction {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let name = try reader.readText()
        guard let action = FencingAction(rawValue: name) else {
            throw reader.failure("unknown fencing action \"\(name)\"")
        }
        self = action
    }
}

extension TargetIncarnation {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let incarnation = try reader.readFlag() ? try reader.read(UInt64.self) : nil
        self.init(incarnation: incarnation, isLost: try reader.readFlag())
    }
}

private func readDelay(from reader: inout ByteReader) throws(DecodingFailure) -> Duration? {
    try reader.readFlag() ? try reader.readDuration() : nil
}

extension FencingRequest {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let id = ID(try reader.readText())
        let target = try reader.readText()
        let targetIncarnation = try TargetIncarnation(from: &reader)
        let number = try reader.read(UInt8.self)
        guard let purpose = Purpose(rawValue: number) else {
            throw reader.failure("unknown fencing request purpose \(number)")
        }
        let action = try FencingAction(from: &reader)
        let timeout = try reader.readDuration()
        let delay = try readDelay(from: &reader)
        let origin = try reader.readText()
        self.init(
            id: id, target: target, targetIncarnation: targetIncarnation, purpose: purpose, action: action,
            timeout: timeout, delay: delay,
            origin: origin, client: try reader.readText())
    }
}

extension FencingStep.ID {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let request = FencingRequest.ID(try reader.readText())
        self.init(request: request, number: try reader.read())
    }
}

extension FencingStep {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let id = try ID(from: &reader)
        let device = try reader.readText()
        let target = try reader.readText()
        let targetIncarnation = try TargetIncarnation(from: &reader)
        let action = try FencingAction(from: &reader)
        let timeout = try reader.readDuration()
        self.init(
            id: id, device: device, target: target, targetIncarnation: targetIncarnation, action: action,
            timeout: timeout,
            delay: try readDelay(from: &reader))
    }
}

extension FencingEvidence {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let request = FencingRequest.ID(try reader.readText())
        if try reader.readFlag() {
            let devices = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            self.init(request: request, evidence: .poweredOff(devices: devices))
        } else {
            self.init(request: request, evidence: .kernelPanic(device: try reader.readText()))
        }
    }
}

extension FencingStep.Result {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let form = try reader.read(UInt8.self)
        switch form {
        case 0: self = .succeeded
        case 1: self = .failed(reason: try reader.readText())
        case 2: self = .timedOut
        case 3: self = .unable(reason: try reader.readText())
        case 4: self = .poweredOff
        default: throw reader.failure("unknown fencing step result \(form)")
        }
    }
}

extension FencingOutcome {
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let requests = try reader.readList { (reader) throws(DecodingFailure) in
            FencingRequest.ID(try reader.readText())
        }
        let target = try reader.readText()
        let targetIncarnation = try TargetIncarnation(from: &reader)
        let action = try FencingAction(from: &reader)
        let result = try Result(from: &reader)
        let executor = try reader.readFlag() ? try reader.readText() : nil
        let devices = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
        let origin = try reader.readText()
        let client = try reader.readText()
        let seconds = try reader.read(Int64.self)
        let nanoseconds = try reader.read(Int32.self)
        self.init(
            requests: requests, target: target, targetIncarnation: targetIncarnation, action: action, result: result,
            executor: executor,
            devices: devices, origin: origin, client: client,
            completed: WallTime(seconds: seconds, nanoseconds: min(max(nanoseconds, 0), 999_999_999)))
    }
}

extension FencingOutcome.Result {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let form = try reader.read(UInt8.self)
        switch form {
        case 0: self = .succeeded
        case 1: self = .noDevice
        case 2: self = .timedOut
        case 3: self = .failed(reason: try reader.readText())
        case 4: self = .spared
        default: throw reader.failure("unknown fencing result \(form)")
        }
    }
}
