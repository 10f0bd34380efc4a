import CIB
import CorosyncConf
import Foundation
import Testing
import XMLTree

@testable import CRMShell
@testable import CommandSession

/// `crm` as programs call it. `Tests/scenarios/sessions/crmsh-programs.txt` compares such calls with crmsh.
@Suite struct CrmshConventionTests {
    private let resources = ["primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy", "group g a b"]

    @Test func crmReparsesItsArgumentsWithShellQuotingRules() throws {
        #expect(try rereadArguments(["a=\"1\"", "\n", "b='x", "y'", "\\#uname"]) == ["a=1", "b=x y", "#uname"])
        for literal in [["a=\"it's so\""], ["xpath://*[@id='a']"], ["set", "name", ""]] {
            #expect(try rereadArguments(literal) == literal)
        }
        #expect(throws: (any Error).self) { try rereadArguments(["a=it's"]) }
        #expect(throws: (any Error).self) { try rereadArguments(["maintenance", "on", ""]) }
    }

    @Test(arguments: [true, false]) func quotesInArgumentsAreStrippedOnlyWhenInvokedAsCrm(asCrmsh: Bool) throws {
        let cluster = try TestCluster(resources)
        #expect(try run("resource param a set 'state=\"x\"'", on: cluster, asCrmsh: asCrmsh).status == 0)
        #expect(try run("resource param a show state", on: cluster).output == (asCrmsh ? "x\n" : "\"x\"\n"))
    }

    @Test(
        arguments: [
            ("config sh g", 0, "group g a b"), ("CONF shw g", 0, "group g a b"), ("res lo a", 0, "a is NOT running"),
            ("help res mov", 0, "Move a resource"), ("res st a", 1, "start, status or stop"),
            ("stop", 1, "unknown command"),
            ("--version", 0, "crm 5.1.0\n"), ("configure show x", 1, "object x does not exist"),
            ("configure get_property x", 1, "ERROR: configure.get_property:"),
            ("-F configure delete x", 0, "no object x"),
            ("resource meta a show maintenance", 0, "not found"), ("resource refresh", 0, "got reply (done)"),
            ("resource refresh g", 0, "Waiting for 4 replies"), ("node attribute x show standby", 1, "Could not map"),
            ("node delete x", 1, "ERROR: node x not found in the CIB\n"), ("node list", 0, "n1(1): member(offline)"),
            ("-n node fence n2", 1, "nothing was done"), ("-o core.pager=cat status", 0, "has no effect"),
            ("fencing test --for-real", 64, "exactly one node"),
        ] as [(String, Int32, String)])
    func exitCodesAndMessagesFollowCrmshConventions(line: String, status: Int32, phrase: String) throws {
        let outcome = try run(line, on: TestCluster(resources), asCrmsh: true)
        #expect(outcome.status == status && (outcome.output + outcome.errors).contains(phrase), "\(outcome)")
    }

    @Test func everyCrmshCommandIsImplementedOrExplainedAsUnsupported() {
        for level in commandLevels {
            for name in crmshCommands[level.name] ?? [] {
                #expect(
                    level.command(name) != nil || level.unsupported[name] != nil || commandLevel(named: name) != nil,
                    "\(level.name) \(name)")
            }
        }
    }

    @Test func scriptsMayUseCrmshShorthandSyntax() throws {
        let cluster = try TestCluster()
        let lines = [
            "options wait yes", "conf", "prim a \\ \r", "Dummy", "ra", "up", "resource b Dummy", "gro g a b \\",
        ]
        let outcome = try run("", on: cluster, input: lines, asCrmsh: true)
        #expect(outcome.status == 0 && cluster.changes.count == 1, "\(outcome)")
        #expect(try run("configure show g", on: cluster).output == "group g a b\n")
    }

    @Test(arguments: ["update", "replace", "push"], ["", "xml"])
    func loadingTheSameConfigurationChangesNothing(method: String, format: String) throws {
        try withDirectory { directory in
            let cluster = try TestCluster([wholeConfiguration])
            #expect(try run("configure save \(format) \(directory)/saved", on: cluster).status == 0)
            #expect(try run("configure load \(format) \(method) \(directory)/saved", on: cluster).status == 0)
            #expect(cluster.changes.isEmpty)
        }
    }

    @Test func fileOptionFailsWhenTheFileIsNotValidCIB() throws {
        let cluster = try TestCluster(resources)
        #expect(try run("--file /dev/null resource stop g", on: cluster).status != 0 && cluster.changes.isEmpty)
    }

    @Test func deletingNestedResourcesReportsOnlyTheNetEffectOnConstraints() throws {
        let lines = resources + ["clone c g", "location l c 1: n1"]
        let all = try run("configure delete c g a b", on: TestCluster(lines)).errors
        #expect(all.contains("also deleting l") && !all.contains("now refers"))
        let containers = try run("configure delete c g", on: TestCluster(lines)).errors
        #expect(containers.contains("l now refers to a") && !containers.contains("refers to g"))
    }

    @Test func nestedAndRepeatedCorosyncConfKeysCanBeSetAndRead() throws {
        let nodes = (1...2).map { "node {\nname: n\($0)\nnodeid: \($0)\nring0_addr: 10.0.0.\($0)\n}\n" }.joined()
        var text = "totem {\nversion: 2\ncluster_name: c\n}\nnodelist {\n\(nodes)}\n"
        text = try ClusterSettings.text(text, file: "", setting: "nodelist.node.ring0_addr", to: "10.0.0.9", index: 1)
        text = try ClusterSettings.text(text, file: "", setting: "totem.interface.mcastport", to: "5500")
        #expect(ClusterSettings.values(of: "nodelist.node.ring0_addr", in: text) == ["10.0.0.1", "10.0.0.9"])
        #expect(ClusterSettings.values(of: "totem.interface.mcastport", in: text) == ["5500"])
        #expect(ClusterSettings.values(of: "totem.token", in: text).isEmpty)
    }
}
