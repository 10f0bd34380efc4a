internal import CIB
internal import ClusterStore
internal import EventLoop

/// What the disk thread is to write, under the number by which the resource manager wants to hear of it.
struct DocumentToStore: Sendable {
    var id: CIBStoreID
    /// `nil` when only the lineage has changed.
    var document: CIBDocument?
    var lineage: CIBLineage

    /// Has the station write what it receives, and tell the resource manager the outcome.
    static func serve(
        _ station: Station<DocumentToStore>, in store: DocumentStore, answering manager: Mailbox<ManagerDriver.Message>
    ) {
        var store = store
        station.settle { request in
            do throws(StoreFailure) {
                if let document = request.document { try store.store(document) }
                try store.store(request.lineage)
                manager.post(.stored(request.id))
            } catch { manager.post(.storeFailed(request.id, error.description)) }
        }
    }
}
