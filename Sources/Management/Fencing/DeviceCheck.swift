package import Basics

/// A read-only request that asks a fence device for the power status of a node.
package struct DeviceCheck: Sendable, Equatable {
    package var device: String
    /// The node whose status is queried.
    package var target: String
    /// The node that runs the fence agent.
    package var executor: String
    /// The node that requested the check. `number` identifies the request on that node.
    package var origin: String
    package var number: UInt64

    package init(device: String, target: String, executor: String, origin: String, number: UInt64) {
        self.device = device
        self.target = target
        self.executor = executor
        self.origin = origin
        self.number = number
    }

    package func write(to writer: inout ByteWriter) {
        for text in [device, target, executor, origin] { writer.write(text) }
        writer.write(number)
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        device = try reader.readText()
        target = try reader.readText()
        executor = try reader.readText()
        origin = try reader.readText()
        number = try reader.read()
    }

    /// Returns the problem that a result indicates, or `nil` if the check succeeded.
    func complaint(_ result: FencingStep.Result) -> String? {
        switch result {
        case .succeeded, .poweredOff: nil
        case .failed(let reason), .unable(let reason): reason
        case .timedOut: "the fence device did not respond in time"
        }
    }
}
