internal import APIMessages
package import Basics
package import CIB
internal import CIBReading
package import Scheduler
package import ToolSupport
package import XMLTree

/// The scheduler input for a cluster and the status derived from it, calculated once and shared.
package struct ClusterSnapshot {
    package let input: SchedulerInput
    package let status: ClusterStatus

    package init(_ input: SchedulerInput) {
        self.input = input
        status = readClusterStatus(input)
    }
}

/// Computes the status of the live cluster, or of the CIB file in use.
package struct ClusterObserver {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns the status of the live cluster or the CIB file.
    ///
    /// - Parameter withDetails: Whether to include the rarely needed details; see `ClusterStatus`.
    package func status(withDetails: Bool = false) throws(CommandFailure) -> ClusterStatus {
        try status(of: session.connection().document(), withDetails: withDetails)
    }

    package func status(of document: CIBDocument, withDetails: Bool = false) throws(CommandFailure) -> ClusterStatus {
        try snapshot(of: document, withDetails: withDetails).status
    }

    package func snapshot(of document: CIBDocument, withDetails: Bool = false) throws(CommandFailure)
        -> ClusterSnapshot
    {
        let options = SchedulerOptions(reportsDetails: withDetails, isSanitized: try !session.connection().isLive)
        return ClusterSnapshot(try schedulerInput(document, options))
    }

    /// Returns the scheduler input for a CIB at the current time. A live CIB is normalized in the same way as in the
    /// daemon; a CIB file is upgraded to the current schema.
    package func schedulerInput(
        _ document: CIBDocument, _ options: SchedulerOptions = SchedulerOptions()
    ) throws(CommandFailure) -> SchedulerInput {
        let root: XMLElement
        if try session.connection().isLive {
            root = normalizedCIB(of: document)
        } else {
            do throws(CIBFailure) {
                try CIBLimits.checkSize(of: document.root)
                root = try CIBDocument.upgradedForm(of: document.root).root
            } catch { throw CommandFailure(error) }
        }
        let now = session.facilities.now()
        var input = SchedulerInput(cib: root, now: now, options: options)
        input.utcOffset = TimeText.local.offset(now.seconds)
        return input
    }

    /// Returns a live CIB as the daemon gives it to the scheduler, with the times on this node's clock.
    package func normalizedCIB(of document: CIBDocument) -> XMLElement {
        var root = NormalizedConfiguration(document).snapshot(of: document)
        // Only the age of a failure depends on the clocks, and most calls can do without asking the daemon.
        let hasFailures = document.recordedNodes.contains { node in
            node.attributes.contains { FailureAttribute.parse($0.name) != nil }
        }
        if hasFailures, let activity = try? session.connection().activity() {
            HistoryClocks(activity.clockDifferences).align(&root)
        }
        return root
    }
}

extension StatusView {
    /// Creates status display settings that use colors if the console supports them.
    package init(_ console: Console) {
        self.init()
        guard console.usesColor else { return }
        emphasis = { text, emphasis in
            let style: TextStyle =
                switch emphasis {
                case .title: .bold
                case .good: .green
                case .doubtful: .yellow
                case .bad: .red
                case .busy: .cyan
                }
            return TextStyle.mark(text, [style])
        }
    }
}

/// Formats a status as text, with a final newline.
package func statusText(_ status: ClusterStatus, _ view: StatusView, now: WallTime) -> String {
    var output = ToolOutput(.text(isFancy: true))
    output.report(status, view, now: now.seconds, clock: .local)
    return output.chunks.map(\.text).joined()
}
