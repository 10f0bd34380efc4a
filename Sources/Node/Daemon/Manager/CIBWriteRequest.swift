internal import CIB
internal import Linux
internal import StateStorage

/// A request to write the CIB to disk, handled by the CIB disk thread. The result that is sent to the resource manager
/// carries the same `id`.
struct CIBWriteRequest: Sendable {
    var id: CIBStoreID
    /// The CIB to write. With `nil`, only `lineage` is written: the number that tells which node has the most recent
    /// copy of the CIB (see `CIBLineage`).
    var document: CIBDocument?
    var lineage: CIBLineage

    /// Sets up a worker thread as the CIB disk thread. It writes each request to `store`, and reports success or
    /// failure to `manager`. Only other programs need the `copy`, so it cannot make a write fail.
    static func serve(
        _ loopWorker: LoopWorker<CIBWriteRequest>, in store: CIBFileStore, shownIn copy: PacemakerCIBDirectory,
        log: Log, answering manager: Mailbox<ManagerDriver.Message>
    ) {
        var store = store
        var hasWarned = false
        func updateCopy() {
            do { try copy.update() } catch {
                if !hasWarned { log.warning("pcs may not find the stored CIB, or may fail to destroy it: \(error)") }
                hasWarned = true
            }
        }
        updateCopy()
        loopWorker.setReceiver { request in
            do throws(SystemCallFailure) {
                if let document = request.document { try store.store(document) }
                try store.store(request.lineage)
                manager.post(.stored(request.id))
                if request.document != nil { updateCopy() }
            } catch { manager.post(.storeFailed(request.id, error.description)) }
        }
    }
}
