import CIB
import ClusterTypes
import Testing
import ToolReports
import XMLTree

@testable import ClusterCommands

@Suite struct ObstacleTests {
    /// What `crm status` says on top.
    private func attention(_ configuration: [String], _ activity: ClusterActivity) throws -> String {
        let cluster = try TestCluster(configuration)
        cluster.activities = [activity]
        let text = try run("status", on: cluster).output
        guard text.hasPrefix("Attention:\n") else { return "" }
        return String(text.dropFirst("Attention:\n".count).prefix { $0 != "\n" })
    }

    private let pair = ClusterActivity(node: "n1", members: ["n1", "n2"])

    @Test func nothingStartsWithoutAFenceDevice() throws {
        #expect(
            try attention(["primitive a Dummy"], pair).hasPrefix(
                "  * Nothing is started or stopped: there is no fence device."))
        #expect(try attention(["property stonith-enabled=false"], pair).isEmpty)
    }

    @Test func aNodeThatWaitsForTheOtherSaysWhatEndsThat() throws {
        let alone = ClusterActivity(node: "n1", members: ["n1"], isQuorate: false, isWaitingForAll: true)
        #expect(
            try attention(["property stonith-enabled=false"], alone)
                == "  * n1 waits to see n2 once, and starts nothing before. Only if n2 is surely off: crm node clearstate n2"
        )
    }

    @Test func anotherKeyIsNamed() throws {
        let other = ClusterActivity(
            node: "n1", members: ["n1"], isQuorate: false, isWaitingForAll: true, unreadableNodes: ["n2"])
        let text = try attention(["property stonith-enabled=false"], other)
        #expect(text.hasPrefix("  * n2 sends, but with another key: /etc/corosync/authkey must be the same"))
        #expect(!text.contains("clearstate"))
    }

    @Test func aQuorumDeviceThatIsSilentIsMissedBeforeItIsNeeded() throws {
        var activity = pair
        activity.lacksDeviceVotes = true
        let text = try attention(["property stonith-enabled=false"], activity)
        #expect(
            text.hasPrefix(
                "  * The quorum device does not vote for n1 and n2: its votes will be missing when a node fails."))
        activity.isQuorate = false
        #expect(try attention(["property stonith-enabled=false"], activity).contains("n1 and n2: there is no quorum."))
    }

    @Test func clocksThatDifferAreNamed() throws {
        var activity = pair
        activity.clockDifferences = ["n2": 3 * 86_400 + 5]
        #expect(
            try attention(["property stonith-enabled=false"], activity).hasPrefix(
                "  * Clocks differ: n2 is 3 days ahead of n1. "))
        // The one that was asked is wrong.
        activity.members = ["n1", "n2", "n3"]
        activity.clockDifferences = ["n2": 90, "n3": 90]
        #expect(
            try attention(["property stonith-enabled=false"], activity).contains(
                "differ: n1 is 90 s behind the others."))
        // One has said nothing yet: who is wrong is not known.
        activity.clockDifferences = ["n2": 90]
        #expect(try attention(["property stonith-enabled=false"], activity).contains("differ: n2 is 90 s ahead of n1."))
    }

    @Test func aWrongClockHidesNoDanger() throws {
        let cluster = try TestCluster(["primitive f stonith:fence_test params pcmk_host_list=n1"])
        for id in 1...2 {
            let state =
                #"<node_state id="\#(id)" uname="n\#(id)" in_ccm="true" crmd="online" join="member" expected="member"/>"#
            _ = try cluster.change([.create(try XMLElement(parsing: state), in: .section(.status))], expecting: nil)
        }
        cluster.activities[0].clockDifferences = ["n2": 90]
        let (status, health) = (try run("status", on: cluster).output, try run("cluster health", on: cluster).errors)
        for text in [status, health] {
            #expect(text.contains("Nothing can switch n2 off") && text.contains("Clocks differ"))
        }
    }

    @Test func lostQuorumIsNamed() throws {
        let alone = ClusterActivity(node: "n1", members: ["n1"], isQuorate: false)
        #expect(
            try attention(["property stonith-enabled=false"], alone).hasPrefix("  * There is no quorum without n2,"))
        #expect(try attention(["property stonith-enabled=false no-quorum-policy=ignore"], alone).isEmpty)
    }

    /// Of that the web page makes what it shows above all else.
    @Test func programsHearOfIt() throws {
        let cluster = try TestCluster(["property stonith-enabled=false"])
        var activity = pair
        activity.clockDifferences = ["n2": 90]
        cluster.activities = [activity]
        let text = try run("status --output-as json", on: cluster).output
        #expect(text.contains(#""obstacles":["Clocks differ: n2 is 90 s ahead of n1."#))
    }

    @Test func aNodeThatNoDeviceSwitchesOffHoldsUpItsServices() throws {
        let cluster = try TestCluster(["primitive f stonith:fence_test params ip=10.0.0.9"])
        cluster.activities = [ClusterActivity(node: "n1", members: ["n1"])]
        let lost = try XMLElement(
            parsing: #"<node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="member"/>"#)
        _ = try cluster.change([.create(lost, in: .section(.status))], expecting: nil)
        let text = try run("status", on: cluster).output
        #expect(text.hasPrefix("Attention:\n  * n2 is lost and cannot be fenced (no device), so what ran"), "\(text)")
        #expect(text.contains("crm fencing test n2") && text.contains("crm node clearstate n2"))
    }

    @Test("what a joining node knows is old, and not shown")
    func joining() throws {
        let cluster = try TestCluster()
        cluster.activities = [ClusterActivity(node: "n1", work: .joining)]
        #expect(try run("status", on: cluster).output == "Attention:\n  * n1 is joining the cluster\n")
        // The document is from before this start: not even the node that answers counts as there.
        cluster.activities = [ClusterActivity(node: "n1", members: ["n1"], work: .member(.computing))]
        #expect(try run("status", on: cluster).output == "Attention:\n  * n1 is joining the cluster\n")
    }

    @Test func whoIsInTheClusterIsNotDeclaredOff() throws {
        let cluster = try TestCluster()
        let outcome = try run("node clearstate n2", on: cluster, input: ["y"], isTerminal: true)
        #expect(outcome.errors.contains("node \"n2\" is a member of the cluster: it is not down"))
        #expect(outcome.output.isEmpty && cluster.calls.isEmpty)
    }

    @Test func aMachineWithoutDaemonIsToldWhatToType() {
        func advice(_ name: String, root: String? = nil, isConfigured: Bool) -> String {
            SilentDaemon(programName: name, root: root, isConfigured: isConfigured).advice
        }
        #expect(advice("crm", isConfigured: false).contains("To begin a new one: crm cluster init."))
        #expect(advice("crm_mon", isConfigured: true).hasPrefix("To start it: lockstep cluster start."))
        #expect(advice("crm", root: "/n1", isConfigured: true) == "To start it: lockstepd --root /n1")
    }

    @Test func whoDeletesTheLastFenceDeviceHearsWhatThatMeans() throws {
        let cluster = try TestCluster(["primitive f stonith:fence_test params ip=10.0.0.9", "primitive a Dummy"])
        let text = try run("configure delete f", on: cluster).errors
        #expect(text.contains("WARNING: there is no fence device, so nothing is started: crm fencing setup gives"))
    }

    @Test("who vouches for a node ends the waiting for it, too")
    func clearing() throws {
        let cluster = try TestCluster()
        cluster.activities = [ClusterActivity(node: "n1", members: ["n1"], isWaitingForAll: true)]
        #expect(try run("node clearstate n2", on: cluster).status == 0)
        #expect(cluster.calls == ["end waiting", "confirm n2"])
    }

    @Test func helpBreaksBetweenWords() throws {
        let text = try run("resource move --help", on: TestCluster(), isTerminal: true).output
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 80 })
        #expect(text.contains("that forbids the\npresent node. It stays until \"resource clear RESOURCE\""))
        #expect(text.contains("\n  crm resource move web n2 --wait\n"))
    }

    @Test func anAgentThatIsNotThereIsRefusedWhenItIsTyped() throws {
        let cluster = try TestCluster()
        for agent in ["stonith:fence_tets", "ocf:heartbeat:Dumy"] {
            let outcome = try run("configure primitive f \(agent)", on: cluster)
            #expect(outcome.status == ExitCode.notInstalled.rawValue)
            #expect(outcome.errors.contains("Did you mean \"\(agent.hasPrefix("o") ? "Dummy" : "fence_test")\"?"))
        }
        #expect(cluster.changes.isEmpty)
        #expect(try run("configure primitive f stonith:fence_tets --force", on: cluster).status == 0)
    }
}
