package import Basics

extension TargetIncarnation {
    func write(to writer: inout ByteWriter) {
        writer.write(incarnation != nil)
        if let incarnation { writer.write(incarnation) }
        writer.write(isLost)
    }
}

extension FencingRequest {
    package func write(to writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(target)
        targetIncarnation.write(to: &writer)
        writer.write(purpose.rawValue)
        writer.write(action.rawValue)
        writer.write(timeout)
        writer.write(optional: delay)
        writer.write(origin)
        writer.write(client)
    }
}

extension ByteWriter {
    fileprivate mutating func write(optional delay: Duration?) {
        write(delay != nil)
        if let delay { write(delay) }
    }
}

extension FencingStep.ID {
    package func write(to writer: inout ByteWriter) {
        writer.write(request.rawValue)
        writer.write(number)
    }
}

extension FencingStep {
    package func write(to writer: inout ByteWriter) {
        id.write(to: &writer)
        writer.write(device)
        writer.write(target)
        targetIncarnation.write(to: &writer)
        writer.write(action.rawValue)
        writer.write(timeout)
        writer.write(optional: delay)
    }
}

extension FencingEvidence {
    package func write(to writer: inout ByteWriter) {
        writer.write(request.rawValue)
        switch evidence {
        case .poweredOff(let devices):
            writer.write(true)
            writer.writeList(devices) { $0.write($1) }
        case .kernelPanic(let device):
            writer.write(false)
            writer.write(device)
        }
    }
}

extension FencingStep.Result {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .succeeded: writer.write(UInt8(0))
        case .poweredOff: writer.write(UInt8(4))
        case .failed(let reason):
            writer.write(UInt8(1))
            writer.write(reason)
        case .timedOut: writer.write(UInt8(2))
        case .unable(let reason):
            writer.write(UInt8(3))
            writer.write(reason)
        }
    }
}

extension FencingOutcome {
    package func write(to writer: inout ByteWriter) {
        writer.writeList(requests) { writer, id in writer.write(id.rawValue) }
        writer.write(target)
        targetIncarnation.write(to: &writer)
        writer.write(action.rawValue)
        result.write(to: &writer)
        writer.write(executor != nil)
        if let executor { writer.write(executor) }
        writer.writeList(devices) { writer, device in writer.write(device) }
        writer.write(origin)
        writer.write(client)
        writer.write(completed.seconds)
        writer.write(completed.nanoseconds)
    }
}

extension FencingOutcome.Result {
    func write(to writer: inout ByteWriter) {
        switch self {
        case .succeeded: writer.write(UInt8(0))
        case .noDevice: writer.write(UInt8(1))
        case .timedOut: writer.write(UInt8(2))
        case .failed(let reason):
            writer.write(UInt8(3))
            writer.write(reason)
        case .spared: writer.write(UInt8(4))
        }
    }
}
