internal import CIB
package import CRMSyntax
package import CommandSession
internal import Explanation
package import Scheduler
internal import SimulateCommand
internal import ToolSupport
package import XMLTree

/// The scheduler's answer to a change, from the cluster's present state until it is stable again. All agents succeed.
package struct Forecast {
    /// What the change itself does to running resources.
    package let impact: ChangeImpact
    /// The cluster afterwards.
    package let status: ClusterStatus
    private let first: SchedulerInput
    private let last: SchedulerInput

    /// - Parameter running: For each primitive that the draft adds, the nodes on which its probe will find it.
    package init(of draft: ConfigurationDraft, finding running: [String: [String]] = [:], _ session: Session) throws {
        var cluster = DryRunCluster(try session.cluster.schedulerInput(CIBDocument(draft.edited), after: draft.base))
        if !running.isEmpty { cluster.recordProbes(finding: running) }
        self.init(cluster, insteadOf: try session.cluster.schedulerInput(draft.base))
    }

    private init(_ start: DryRunCluster, insteadOf old: SchedulerInput) {
        var cluster = start
        cluster.runUntilStable()
        (first, last) = (start.input, cluster.input)
        (impact, status) = (ChangeImpact(of: first, insteadOf: old), readClusterStatus(last))
    }

    /// Returns the answer to a further change of the CIB, once this one is complete.
    package func followed(by edit: (_ cib: inout XMLElement) -> Void) -> Forecast {
        var input = last
        edit(&input.cib)
        return Forecast(DryRunCluster(input), insteadOf: last)
    }

    /// Returns why a resource is not placed on a node, or on any if that is `nil`, as an addition to a message.
    package func reason(about id: String, on node: String?) -> String {
        let subjects = (try? explain(ExplanationRequest(id, searchLimit: 0), first))?.subjects ?? []
        let verdict = subjects.lazy.flatMap(\.candidates).first { $0.node == node && !$0.isChosen }.map {
            "\($0.node): \($0.verdict)"
        }
        return (verdict ?? subjects.first?.brief.first).map { " (\($0.hasSuffix(".") ? $0.dropLast() : $0[...]))" }
            ?? ""
    }
}
