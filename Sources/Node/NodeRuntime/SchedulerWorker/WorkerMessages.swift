internal import ClusterTypes
internal import ResourceManager
internal import Scheduler
internal import TransitionGraph
internal import XMLTree

// The worker's reply. Both sides are the same executable, so the format is private and may change in any version.

extension ComputedSchedule {
    init(_ output: SchedulerOutput) {
        self.init(
            graph: output.graph, recheckAt: output.recheckAt, summary: output.summary.lines,
            warnings: output.notices.map { ($0.severity == .error ? "error: " : "") + $0.message })
    }

    var xml: XMLElement {
        var root = XMLElement("schedule")
        if let recheckAt {
            root["recheck-seconds"] = String(recheckAt.seconds)
            root["recheck-nanoseconds"] = String(recheckAt.nanoseconds)
        }
        root.children = summary.map { XMLElement("summary", ["text": $0]) }
        root.children += warnings.map { XMLElement("warning", ["text": $0]) }
        root.children.append(graph.xml)
        return root
    }

    init(xml root: XMLElement) throws(XMLFailure) {
        guard root.name == "schedule", let graph = root.child("transition_graph") else {
            throw XMLFailure(.invalid, "expected schedule with a transition_graph, found \(root.name)")
        }
        var recheckAt: WallTime?
        if let seconds = root["recheck-seconds"].flatMap({ Int64($0) }) {
            recheckAt = WallTime(
                seconds: seconds, nanoseconds: root["recheck-nanoseconds"].flatMap { Int32($0) } ?? 0)
        }
        self.init(
            graph: try TransitionGraph(xml: graph), recheckAt: recheckAt,
            summary: root.children("summary").compactMap { $0["text"] },
            warnings: root.children("warning").compactMap { $0["text"] })
    }
}
