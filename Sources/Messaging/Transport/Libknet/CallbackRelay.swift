internal import Basics
internal import CKronosnet
internal import Linux

/// Forwards libknet's callbacks from its own threads to the transport's event loop.
final class CallbackRelay: Sendable {
    private let events: Mailbox<TransportEvent>

    init(events: Mailbox<TransportEvent>) { self.events = events }

    /// Returns the relay that a callback's context pointer refers to. The pointer is valid because the transport keeps
    /// the relay alive until libknet's threads have exited.
    private static func relay(_ context: UnsafeMutableRawPointer?) -> CallbackRelay? {
        context.map { Unmanaged<CallbackRelay>.fromOpaque($0).takeUnretainedValue() }
    }

    static let hostChanged: @convention(c) (UnsafeMutableRawPointer?, knet_node_id_t, UInt8, UInt8, UInt8) -> Void = {
        context, node, reachable, _, _ in
        guard let events = relay(context)?.events else { return }
        events.post(.reachabilityChanged(NodeID(UInt32(node)), isReachable: reachable == 1))
        events.post(.linkChanged)
    }

    static let mtuChanged: @convention(c) (UnsafeMutableRawPointer?, UInt32) -> Void = { context, bytes in
        relay(context)?.events.post(.mtuChanged(Int(bytes)))
    }

    static let socketFailed: @convention(c) (UnsafeMutableRawPointer?, Int32, Int8, UInt8, Int32, Int32) -> Void = {
        context, _, _, _, error, code in
        relay(context)?.events.post(.reported(.debug, "libknet data socket event: result \(error), errno \(code)"))
    }
}
