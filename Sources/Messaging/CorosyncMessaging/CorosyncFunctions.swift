internal import CCorosync
internal import Glibc
internal import LibraryLoading

/// The functions of libcpg and libquorum, loaded when they are first wanted: a node that does not run on a Corosync needs
/// neither library.
struct CorosyncFunctions: Sendable {
    typealias Status = @Sendable @convention(c) (UInt64) -> cs_error_t

    let groupsInitialize:
        @Sendable @convention(c) (
            UnsafeMutablePointer<cpg_handle_t>, cpg_model_t, UnsafeMutablePointer<cpg_model_data_t>,
            UnsafeMutableRawPointer?
        ) -> cs_error_t
    let groupsFinalize: Status
    let groupsDescriptor: @Sendable @convention(c) (cpg_handle_t, UnsafeMutablePointer<Int32>) -> cs_error_t
    let groupsDispatch: @Sendable @convention(c) (cpg_handle_t, cs_dispatch_flags_t) -> cs_error_t
    let groupsContext:
        @Sendable @convention(c) (cpg_handle_t, UnsafeMutablePointer<UnsafeMutableRawPointer?>) -> cs_error_t
    let groupsLocalNode: @Sendable @convention(c) (cpg_handle_t, UnsafeMutablePointer<UInt32>) -> cs_error_t
    let membership:
        @Sendable @convention(c) (
            cpg_handle_t, UnsafeMutablePointer<cpg_name>, UnsafeMutablePointer<cpg_address>, UnsafeMutablePointer<Int32>
        ) -> cs_error_t
    let join: @Sendable @convention(c) (cpg_handle_t, UnsafePointer<cpg_name>) -> cs_error_t
    let leave: @Sendable @convention(c) (cpg_handle_t, UnsafePointer<cpg_name>) -> cs_error_t
    let multicast: @Sendable @convention(c) (cpg_handle_t, cpg_guarantee_t, UnsafePointer<iovec>, UInt32) -> cs_error_t
    let quorumInitialize:
        @Sendable @convention(c) (
            UnsafeMutablePointer<quorum_handle_t>, quorum_model_t, UnsafeMutablePointer<quorum_model_data_t>,
            UnsafeMutablePointer<UInt32>, UnsafeMutableRawPointer?
        ) -> cs_error_t
    let quorumFinalize: Status
    let quorumDescriptor: @Sendable @convention(c) (quorum_handle_t, UnsafeMutablePointer<Int32>) -> cs_error_t
    let quorumDispatch: @Sendable @convention(c) (quorum_handle_t, cs_dispatch_flags_t) -> cs_error_t
    let quorumContext: @Sendable @convention(c) (quorum_handle_t, UnsafeMutablePointer<UnsafeRawPointer?>) -> cs_error_t
    let quorumTrack: @Sendable @convention(c) (quorum_handle_t, UInt32) -> cs_error_t

    /// The libraries as they are on this machine, loaded once.
    static let loaded = Result { () throws(LibraryFailure) in try CorosyncFunctions() }
        .mapError { CorosyncFailure($0.description) }

    private init() throws(LibraryFailure) {
        let need = "messaging: corosync needs Corosync's client libraries (packages libcpg4 and libquorum5)"
        let groups = try SharedLibrary("libcpg.so.4", need: need)
        let quorum = try SharedLibrary("libquorum.so.5", need: need)
        groupsInitialize = try groups.function("cpg_model_initialize")
        groupsFinalize = try groups.function("cpg_finalize")
        groupsDescriptor = try groups.function("cpg_fd_get")
        groupsDispatch = try groups.function("cpg_dispatch")
        groupsContext = try groups.function("cpg_context_get")
        groupsLocalNode = try groups.function("cpg_local_get")
        membership = try groups.function("cpg_membership_get")
        join = try groups.function("cpg_join")
        leave = try groups.function("cpg_leave")
        multicast = try groups.function("cpg_mcast_joined")
        quorumInitialize = try quorum.function("quorum_model_initialize")
        quorumFinalize = try quorum.function("quorum_finalize")
        quorumDescriptor = try quorum.function("quorum_fd_get")
        quorumDispatch = try quorum.function("quorum_dispatch")
        quorumContext = try quorum.function("quorum_context_get")
        quorumTrack = try quorum.function("quorum_trackstart")
    }
}
