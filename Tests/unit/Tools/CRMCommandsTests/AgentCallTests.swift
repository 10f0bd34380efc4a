import Agents
import Basics
import CIB
import CorosyncConf
import Foundation
import NodeSupport
import StateStorage
import Testing
import XMLTree

/// Commands give real agents what the cluster would give them on this node, which is n1.
@Suite struct AgentCallTests {
    private static let resources = """
        <resources>
        <template id="base" class="ocf" provider="test" type="agent">
          <instance_attributes id="base-p"><nvpair id="base-1" name="inherited" value="template"/></instance_attributes>
        </template>
        <clone id="all"><primitive id="ruled" template="base">
          <instance_attributes id="on-n2" score="3">
            <rule id="is-n2" score="INFINITY"><expression id="e2" attribute="#uname" operation="eq" value="n2"/></rule>
            <nvpair id="on-n2-1" name="disk" value="of-n2"/></instance_attributes>
          <instance_attributes id="on-n1" score="2">
            <rule id="is-n1" score="INFINITY"><expression id="e1" attribute="#uname" operation="eq" value="n1"/></rule>
            <nvpair id="on-n1-1" name="disk" value="of-n1"/></instance_attributes>
          <instance_attributes id-ref="login"/>
        </primitive></clone>
        <primitive id="device" class="stonith" type="fence_test">
          <instance_attributes id-ref="on-n2"/><instance_attributes id-ref="on-n1"/>
          <instance_attributes id="login"><nvpair id="login-1" name="passwd" value="lrm://"/></instance_attributes>
          <instance_attributes id="old"><nvpair id="old-1" name="action" value="off"/></instance_attributes>
        </primitive>
        </resources>
        """

    /// Runs a command, and returns the lines of the environment and input that the agent has got.
    private func call(_ line: String, hasSecrets: Bool = true) throws -> (outcome: Outcome, given: Set<Substring>) {
        let cluster = try TestCluster(["op_defaults timeout=77s"])
        var root = cluster.stored.root
        let resources = try XMLElement(parsing: Array(Self.resources.utf8))
        root.withChild("configuration") { $0.withChild("resources") { $0 = resources } }
        cluster.stored = try CIBDocument(root)
        return try withDirectory { directory in
            let script = """
                #!/bin/sh
                input=$(cat)
                case "$*$input" in *meta*data) exit 1 ;; esac
                { env; echo "$input"; } >\(directory)/given

                """
            try FileManager.default.createDirectory(
                atPath: directory + "/resource.d/test", withIntermediateDirectories: true)
            for path in [directory + "/resource.d/test/agent", directory + "/fence_test"] {
                try script.write(toFile: path, atomically: true, encoding: .utf8)
                try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
            }
            for owner in hasSecrets ? ["ruled", "device"] : [] {
                let secret = Secret(resource: owner, parameter: "passwd", value: "fish", changed: WallTime(seconds: 1))
                try SecretDirectory(path: NodeDirectory(root: directory).secrets).store(secret, isCopy: false)
            }
            let agents = InstalledAgents(
                directories: AgentDirectories(ocfRoot: directory, fenceDirectories: [directory]), root: directory)
            let outcome = try run(line, on: cluster, agents: agents)
            let given = (try? String(contentsOfFile: directory + "/given", encoding: .utf8)) ?? ""
            return (outcome, Set(given.split(separator: "\n")))
        }
    }

    private static let resourceCommands = [
        "crm_resource --resource ruled --force-start", "crm_resource --resource all --force-stop",
        "crm_resource --resource ruled --validate", "--force maintenance action ruled monitor",
        "configure validate-all ruled",
    ]
    private static let deviceCommands = ["stonith_admin --query device", "configure validate-all device"]

    @Test(arguments: resourceCommands) func resourceAgentGetsWhatIsInEffectOnThisNode(line: String) throws {
        let (outcome, given) = try call(line)
        let values = [
            "disk=of-n1", "inherited=template", "passwd=fish", "CRM_meta_timeout=77000", "CRM_meta_on_node=n1",
            "CRM_meta_clone_max=2",
        ]
        let wanted = Set(values.map { Substring("OCF_RESKEY_" + $0) } + ["OCF_RESOURCE_INSTANCE=ruled"])
        #expect(wanted.subtracting(given) == [], "\(outcome.errors)")
    }

    @Test func forcedStartOfASecondCopyNeedsForce() throws {
        let cluster = try TestCluster()
        cluster.stored = try StatusFixture.document(secondHistory: StatusFixture.running)
        func isRefused(_ options: String) throws -> Bool {
            try run("crm_resource --force-start " + options, on: cluster).errors.contains("is running it on n2")
        }
        #expect(try isRefused("--resource web"))
        #expect(try !isRefused("--resource web --force") && !isRefused("--resource d") && !isRefused("--resource off"))
    }

    @Test(arguments: deviceCommands) func fenceAgentGetsWhatIsInEffectOnThisNode(line: String) throws {
        let (outcome, given) = try call(line)
        #expect(given.isSuperset(of: ["disk=of-n1", "passwd=fish"]), "\(outcome.errors)")
        #expect(given.isDisjoint(with: ["disk=of-n2", "action=off"]))
    }

    @Test(arguments: resourceCommands + deviceCommands) func agentIsNotRunWithoutItsSecret(line: String) throws {
        let (outcome, given) = try call(line, hasSecrets: false)
        #expect(outcome.status != 0 && given.isEmpty)
        #expect(outcome.errors.contains("does not have the secret passwd"))
    }

    @Test func maintenanceActionDoesNotFence() throws {
        let (outcome, given) = try call("--force maintenance action device off")
        #expect(outcome.errors.contains("device is a fence device") && given.isEmpty)
    }
}
