internal import Basics
internal import CorosyncConf
internal import Linux
internal import StateStorage

extension NodeDirectory {
    var pacemakerCIB: PacemakerCIBDirectory { PacemakerCIBDirectory(path: shadows, store: cib) }

    private var formatFiles: [FormatFile] {
        [FormatFile(.stateDirectory, in: state), FormatFile(.runDirectory, in: run)]
    }

    /// Throws if a later release has used this node's directories. Call it before anything in them is changed.
    func requireReadableFormats() throws(DaemonFailure) {
        do throws(NewerFormat) {
            for file in formatFiles { try file.requireReadable() }
            try CIBFileStore(directory: cib).requireReadableFormat()
        } catch {
            throw DaemonFailure(.configuration, error.description)
        }
    }

    /// A full disk must not keep the node out of the cluster, so a failure is only logged.
    func stateFormats(log: Log) {
        for file in formatFiles {
            do { try file.update() } catch { log.warning(error.description) }
        }
    }

    func createDirectories() throws(DaemonFailure) {
        do {
            for directory in directories { try Directory.create(directory.path, mode: directory.mode) }
        } catch { throw DaemonFailure(.system, error.description) }
    }

    /// Sets the state aside if pcs has destroyed the cluster. Call it with the node's lock, before any state is read.
    ///
    /// The records of running actions, active resources, addresses and the armed watchdog stay. They describe what is
    /// still true on this host, and end with its boot.
    func discardDestroyedCluster(log: Log) throws(DaemonFailure) {
        do {
            let note = try pacemakerCIB.marker.discardDestroyedCluster(
                in: state, cibFile: cib + "/cib.xml", unfinished: [invitations, pendingRollbacks, pendingWitnessSetup])
            if let note { log.warning(note) }
        } catch {
            throw DaemonFailure(.system, "cannot discard the state of the cluster that pcs has destroyed: \(error)")
        }
        try createDirectories()
    }
}
