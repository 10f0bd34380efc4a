import Agents
import Basics
import Testing
import XMLTree

@Suite struct AgentMetadataTests {
    private let text = """
        debug output that an agent should not print
        <?xml version="1.0"?>
        <resource-agent name="x" version="2"><version> 1.1 </version>
        <longdesc lang="de">lang</longdesc><longdesc lang="en">
        Long text
        </longdesc>
        <parameters>
        <parameter name="ip" required="1" unique-group="a"><shortdesc lang="en">Address</shortdesc><content type="string"/></parameter>
        <parameter name="level" reloadable="1"><content type="integer" default="3"/></parameter>
        <parameter name="secret" private="1"/><parameter/>
        </parameters>
        <actions><action name="start" timeout="20s"/><action name="monitor" timeout="5" interval="1min" role="Promoted"/>
        <action name="on" on_target="1" automatic="yes"/><action/></actions></resource-agent>
        """

    @Test func parametersAndActionsAreParsedFromAgentMetadata() throws {
        let metadata = try AgentMetadata(parsing: text)
        #expect(metadata.name == "x" && metadata.version == "1.1" && metadata.longDescription == "Long text")
        #expect(metadata.parameters.map(\.name) == ["ip", "level", "secret"])
        let ip = try #require(metadata.parameter("ip"))
        #expect(ip.isRequired && ip.isUnique && !ip.isReloadable && ip.shortDescription == "Address")
        let level = try #require(metadata.parameter("level"))
        #expect(level.type == "integer" && level.defaultValue == "3" && level.isReloadable && !level.isRequired)
        #expect(metadata.privateParameters == ["secret"])
        #expect(metadata.actions.map(\.name) == ["start", "monitor", "on"])
        #expect(metadata.actions[0].timeout == .seconds(20) && metadata.actions[0].interval == .zero)
        #expect(metadata.actions[1].interval == .seconds(60) && metadata.actions[1].role == "Promoted")
        #expect(metadata.actions[2].isOnTarget && metadata.actions[2].isAutomatic)
    }

    @Test func sensitiveParameterNamesArePrivateByDefault() throws {
        let metadata = try AgentMetadata(
            parsing:
                "<resource-agent><parameters><parameter name='user'/><parameter name='ip'/></parameters></resource-agent>"
        )
        #expect(metadata.privateParameters == ["user"])
        #expect(metadata.implementsOCF11 == false)
    }

    @Test(arguments: ["", "no xml", "<html/>", "<resource-agent>", "<resource-agent><a></resource-agent>"])
    func parsingInvalidMetadataThrows(text: String) {
        #expect(throws: XMLFailure.self) { try AgentMetadata(parsing: text) }
    }

    @Test(arguments: [
        ("1.0", false), ("1.1", true), ("1.10", true), ("2", true), ("", false), ("x.y", false), ("1.0.1", false),
    ])
    func metadataVersionDeterminesWhetherTheAgentImplementsOCF11(version: String, follows: Bool) throws {
        let metadata = try AgentMetadata(parsing: "<resource-agent><version>\(version)</version></resource-agent>")
        #expect(metadata.implementsOCF11 == follows)
    }
}

@Suite struct AgentCatalogTests {
    private let catalog = AgentCatalog(
        providers: [
            .init(directory: "/usr/lib/ocf/resource.d/heartbeat", names: ["IPaddr2", "Dummy", ".ocf-shellfuncs"]),
            .init(directory: "/usr/lib/ocf/resource.d/pacemaker/", names: ["Dummy"]),
            .init(directory: "/opt/resource-agents/lockstep", names: ["Dummy"]),
        ],
        fenceDirectories: [.init(directory: "/usr/sbin", names: ["fence_ipmilan", "sshd", "fence_apc"])],
        initScripts: ["cron", "README", ".depend"], units: ["nginx.service", "nginx.service", "x.mount"])

    @Test func agentsAreListedByStandardAndProvider() {
        #expect(catalog.providers == ["heartbeat", "lockstep", "pacemaker"])
        #expect(catalog.types(of: .ocf, provider: "heartbeat") == ["Dummy", "IPaddr2"])
        #expect(catalog.types(of: .stonith) == ["fence_apc", "fence_ipmilan"])
        #expect(catalog.types(of: .lsb) == ["cron"])
        #expect(catalog.types(of: .systemd) == ["nginx", "x.mount"])
    }

    @Test func agentLookupByTypeFindsMatchesFromEveryProvider() {
        #expect(catalog.alternatives(ofType: "Dummy").map(\.provider) == ["heartbeat", "lockstep", "pacemaker"])
        #expect(catalog.alternatives(ofType: "None").isEmpty)
    }
}

@Suite struct AgentOutcomeTests {
    @Test func fenceAgentErrorIsExtractedWithoutTimestampOrUsageHint() {
        func complaint(_ text: String) -> String? { AgentOutcome(.exited(1), errorOutput: text).lastErrorLine }
        let time = "2026-12-23 20:59:33,604 ERROR: "
        let advice = "\n\n\(time)Please use '-h' for usage\n\n"
        #expect(
            complaint("\(time)Ipmitool not found or not accessible\(advice)") == "Ipmitool not found or not accessible")
        #expect(complaint("first\nno route to 10.0.9.1: it is off\n \n") == "no route to 10.0.9.1: it is off")
        #expect(complaint(advice) == "Please use '-h' for usage")
        #expect(complaint("\n") == nil)
    }
}
