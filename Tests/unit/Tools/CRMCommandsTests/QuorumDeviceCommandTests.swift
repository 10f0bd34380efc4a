import APIMessages
import CorosyncConf
import Foundation
import Testing

/// Runs a command on n1 of a pair that has a corosync.conf with `two_node`.
func runOnPair(_ line: String, on cluster: TestCluster, online: [String] = ["n1", "n2"]) throws -> Outcome {
    var outcome = Outcome(status: 0, output: "", errors: "")
    cluster.activities = [NodeStatus(node: "n1", members: online)]
    try withDirectory { root in
        let nodes = (1...2).map { "node {\nname: n\($0)\nnodeid: \($0)\nring0_addr: 10.0.0.\($0)\n}\n" }.joined()
        let text =
            "totem {\nversion: 2\ncluster_name: pair\n}\nnodelist {\n\(nodes)}\n"
            + "quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n"
        let file = URL(filePath: NodeDirectory(root: root).configuration)
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try text.write(to: file, atomically: true, encoding: .utf8)
        outcome = try run(line, on: cluster, environment: ["LOCKSTEP_ROOT": root])
    }
    return outcome
}

/// The errors that are found before any other host is contacted. `Tests/integration/qdevice-setup.sh` tests the rest.
@Suite struct QuorumDeviceCommandTests {
    private static let setup = "cluster init qdevice --qnetd-hostname 10.0.0.9"

    @Test(arguments: [
        ("cluster init qdevice", "use --qnetd-hostname HOST"),
        ("cluster init --qnetd-hostname third", "Once all nodes have joined"),
        ("cluster init qdevice --qnetd-hostname 10.0.0.2", "10.0.0.2 is the cluster node n2"),
        (setup + " --qdevice-port 70000", "expected a port number"),
        (setup + " --qdevice-algo best", "ffsplit"),
        (setup + " --qdevice-tie-breaker 3", "expected one of: lowest, highest, 1, 2"),
        (setup + " --qdevice-heuristics ping", "expected an absolute path"),
        ("cluster remove --qdevice n2", "either nodes or --qdevice"),
        ("cluster remove --qdevice", "has no quorum device"),
        ("corosync status qnetd", "has no quorum device"),
    ])
    func invalidQdeviceCommandsFailWithExplanation(line: String, message: String) throws {
        let outcome = try runOnPair(line, on: TestCluster())
        #expect(outcome.status != 0 && outcome.errors.contains(message), "\(outcome.errors)")
    }

    @Test func qdeviceSetupRequiresAllNodesOnline() throws {
        #expect(try runOnPair(Self.setup, on: TestCluster(), online: ["n1"]).errors.contains("n2 is offline"))
    }
}
