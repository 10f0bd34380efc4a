internal import CIB
internal import ClusterStore
internal import EventLoop
internal import SystemAccess

/// A request to the CIB disk thread. The result is reported to the resource manager under `id`.
struct CIBWriteRequest: Sendable {
    var id: CIBStoreID
    /// The CIB to write, or `nil` to write only the lineage.
    var document: CIBDocument?
    var lineage: CIBLineage

    /// Makes the given worker write each request that it receives to disk, and report the result to the resource
    /// manager.
    static func serve(
        _ station: LoopWorker<CIBWriteRequest>, in store: CIBFileStore,
        answering manager: Mailbox<ManagerDriver.Message>
    ) {
        var store = store
        station.settle { request in
            do throws(SystemCallFailure) {
                if let document = request.document { try store.store(document) }
                try store.store(request.lineage)
                manager.post(.stored(request.id))
            } catch { manager.post(.storeFailed(request.id, error.description)) }
        }
    }
}
