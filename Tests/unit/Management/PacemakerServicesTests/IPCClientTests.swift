import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import Testing
import XMLTree

@testable import PacemakerServices

@Suite struct IPCClientTests {
    private static let nodes = """
        <configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
        <resources/><constraints/></configuration><status><node_state id="1" uname="n1"><transient_attributes id="1">
        <instance_attributes id="s"><nvpair id="s-a" name="ping" value="4"/><nvpair id="s-b" name="load" value="1"/>
        </instance_attributes></transient_attributes></node_state></status>
        """

    @Test func readOnlyCIBConnectionAllowsQueriesButNotWrites() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .configurationToRead)
        let all = try conversation.answer("<cib_command cib_op='cib_query' cib_callid='2' cib_callopt='4352'/>", to: 1)
        #expect(all?["cib_rc"] == "0" && all?["cib_callid"] == "2")
        #expect(all?.child("cib_calldata")?.children == [conversation.document.root])
        let node = try conversation.answer(
            "<cib_command cib_op='cib_query' cib_callopt='4354' cib_section=\"//node[@id='2']\"/>", to: 1)
        #expect(node?.child("cib_calldata")?.children.first?["uname"] == "n2")
        let addresses = try conversation.answer(
            "<cib_command cib_op='cib_query' cib_callopt='66' cib_section=\"//node[@id='2']\"/>", to: 1)
        #expect(
            addresses?.child("cib_calldata")?.children.first?.children.first?.id
                == "/cib/configuration/nodes/node[@id='2']")
        let none = try conversation.answer(
            "<cib_command cib_op='cib_query' cib_callopt='2' cib_section='//nothing'/>", to: 1)
        #expect(none?["cib_rc"] == "-6")
        let refused = try conversation.answer("<cib_command cib_op='cib_erase' cib_callopt='0'/>", to: 1)
        #expect(refused?["cib_rc"] == "-1")
    }

    @Test func subscribedClientIsNotifiedOfEveryCIBChange() throws {
        var conversation = try IPCHarness(Self.nodes)
        for id in [1, 2] as [UInt64] { conversation.connect(id, to: .configuration) }
        try conversation.say("<cib_command cib_op='cib_query'/>", by: 1)
        let known = conversation.document
        try conversation.say(
            "<cib-callback cib_op='cib_notify' cib_notify_type='cib_diff_notify' cib_notify_activate='1'/>", by: 1)
        #expect(conversation.told[1]?.count == 2)
        let node = "<node id='4' uname='n4'/>"
        try conversation.say(
            "<cib_command cib_op='cib_create' cib_section='nodes'><cib_calldata>\(node)</cib_calldata></cib_command>",
            by: 2)
        try conversation.say("<cib_command cib_op='cib_query'/>", by: 2)
        let notice = try #require(conversation.told[1]?.last)
        let patch = try CIBPatch(try #require(notice.child("cib_update_result")?.children.first))
        #expect(patch.source == known.version && patch.target == conversation.document.version)
        #expect(conversation.told[1]?.count == 3)
        #expect(conversation.told[2]?.allSatisfy { $0.name == "cib-reply" } == true)
        try conversation.change(.delete(try XMLElement(parsing: "<node id='3'/>"), in: .section(.nodes)))
        #expect(conversation.told[1]?.count == 4)
        conversation.receive(.disconnected(1))
        try conversation.change(.delete(try XMLElement(parsing: "<node id='2'/>"), in: .section(.nodes)))
        #expect(conversation.told[1]?.count == 4)
    }

    @Test func creatingAnExistingElementReturnsEEXISTWithTheElementType() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .configuration)
        let reply = try conversation.answer(
            """
            <cib_command cib_op='cib_create' cib_section='nodes'><cib_calldata><node id='1' uname='n1'/></cib_calldata>
            </cib_command>
            """, to: 1)
        #expect(reply?["cib_rc"] == "-17")
        #expect(reply?.child("cib_calldata")?.child("failed")?.children.first?["object_type"] == "node")
    }

    @Test func fencerIPCRequestsRegisterDevicesAndTopologyLevels() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .fencing)
        func say(_ operation: String, _ content: String) throws -> String? {
            try conversation.answer(
                "<stonith_command st_op='\(operation)'><st_calldata>\(content)</st_calldata></stonith_command>", to: 1)?[
                    "st_rc"]
        }
        let device = "<st_device_id id='d' agent='fence_x'><attributes port='7'/></st_device_id>"
        #expect(try say("st_device_register", device) == "0")
        #expect(try say("st_device_remove", "<st_device_id id='d'/>") == "0")
        #expect(try say("st_level_add", "<fencing-level index='1' target='n2' devices='d'/>") == "0")
        #expect(
            conversation.requests == [
                .registerFencing(.fenceDevice("d", agent: "fence_x", parameters: [("port", "7")])),
                .registerFencing(.fenceDevice("d", agent: nil)),
                .registerFencing(XMLElement("fencing-level", ["index": "1", "target": "n2", "devices": "d"])),
            ])
    }

    @Test func clearingFailuresOfOneOperationKeepsTheFailCountsOfOtherOperations() throws {
        let pairs = ["fail-count-r#start_0", "fail-count-r#monitor_10000"].map {
            "<nvpair id='\($0)' name='\($0)' value='2'/>"
        }
        var conversation = try IPCHarness(
            Self.nodes.replacing("<nvpair id=\"s-a\"", with: pairs.joined() + "<nvpair id=\"s-a\""))
        conversation.connect(1, to: .attributes)
        let call = "<op task='clear-failure' attr_resource='r' attr_clear_operation"
        for operation in ["promote", "monitor"] {
            try conversation.say("\(call)='\(operation)' attr_clear_interval='10s'/>", by: 1)
        }
        try conversation.say("<op task='clear-failure' attr_resource='r'/>", by: 1)
        #expect(
            conversation.requests == [
                .setAttribute(.init(node: "n1", name: "fail-count-r#monitor_10000", value: nil, lifetime: .reboot)),
                .cleanup(resource: "r", node: nil),
            ])
    }

    @Test func attributeUpdateWithTooComplexRegexIsRejected() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .attributes)
        #expect(
            try conversation.answer("<op task='update' attr_regex='l{5000}' attr_value='9'/>", to: 1)?["status"] == "2")
        #expect(conversation.requests.isEmpty)
    }

    @Test func schedulerRequestFromUnprivilegedUserIsDenied() throws {
        var conversation = try IPCHarness()
        conversation.connect(1, to: .scheduler, as: "guest")
        #expect(try conversation.answer("<m crm_task='pe_calc'/>", to: 1)?["status"] == "4")
        #expect(conversation.work.isEmpty)
    }

    @Test func largeMessageIsCheckedAgainstTheSizeLimitBeforeParsing() throws {
        var conversation = try IPCHarness()
        conversation.connect(1, to: .configuration, as: "guest")
        conversation.receive(.largeMessageArrived(bytes: 1 << 20, by: 1))
        #expect(conversation.requests == [.checkSize(bytes: 1 << 20)] && conversation.permitted == [1])
    }

    @Test func ipcClientCanUpdateAndQueryNodeAttributes() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .attributes)
        try conversation.say("<op task='update' attr_name='ping' attr_value='value+=3'/>", by: 1)
        try conversation.say("<op task='update' attr_regex='^lo' attr_value='9' attr_host='n2'/>", by: 1)
        let changes = [("n1", "ping", "value+=3"), ("n2", "load", "9")].map { node, name, value in
            var change = NodeAttributeChange(node: node, name: name, value: value, lifetime: .reboot)
            change.allowsUnknownNode = true
            return ClientRequest.setAttribute(change)
        }
        #expect(conversation.requests == changes)
        let values = try conversation.answer("<op task='query' attr_name='ping'/>", to: 1)
        #expect(values?.children.map { $0["attr_value"] } == ["4"])
    }

    @Test func requestToUpdateAttributeAndDampeningIsIgnoredIfDampeningIsMissing() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .attributes)
        let reply = try conversation.answer("<op task='update-both' attr_name='ping' attr_value='5'/>", to: 1)
        #expect(reply?.name == "ack" && conversation.requests.isEmpty)
        try conversation.say("<op task='update-both' attr_name='ping' attr_value='5' attr_dampening='0'/>", by: 1)
        #expect(conversation.requests.count == 1)
    }

    @Test func controllerAnswersNodeListAndPingRequests() throws {
        var conversation = try IPCHarness(Self.nodes)
        conversation.connect(1, to: .controller)
        try conversation.say("<m crm_task='hello'/>", by: 1, waits: false)
        #expect(conversation.told[1] == nil)
        let list = try conversation.answer("<m crm_task='list-nodes' reference='r'/>", to: 1)
        #expect(
            list?.child("crm_xml")?.child("nodes")?.children.map { $0["in_ccm"] } == ["member", "member", "lost"])
        let ping = try conversation.answer("<m crm_task='ping' crm_sys_to='dc' reference='r'/>", to: 1)
        #expect(ping?["src"] == "n2")
        // There is no reply for an absent node: the client waits until its own timeout.
        let last = try conversation.answer("<m crm_task='ping' crm_sys_to='crmd' crm_host_to='n9'/>", to: 1)
        #expect(last?.name == "ack")
    }

    /// A client may send anything. It gets one response to each message that expects one, and other clients are unaffected.
    @Test(arguments: UInt64(1)...8) func everyRandomMessageGetsExactlyOneResponse(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var conversation = try IPCHarness(Self.nodes)
        let services = PacemakerService.allCases
        for (index, service) in services.enumerated() { conversation.connect(UInt64(index), to: service) }
        for round in 1...2500 {
            let id = UInt64(generator.below(services.count))
            let message = Self.drawn(&generator, depth: 0)
            let before = conversation.responses[id] ?? 0
            conversation.receive(.clientSent(message, by: id, number: Int32(round)))
            #expect(conversation.responses[id] == before + 1, "\(message.compact())")
        }
    }

    private static let names = [
        "cib_command", "st_calldata", "cib_calldata", "crm_xml", "rsc_op", "primitive", "op", "diff", "change",
        "version",
        "source", "cib", "nodes", "node", "status", "configuration",
    ]
    private static let attributes = [
        "cib_op", "cib_section", "cib_callopt", "cib_notify_type", "cib_notify_activate", "st_op", "st_callopt",
        "st_target", "st_device_action", "st_device_id", "st_tolerance", "st_notify_activate", "crm_task", "crm_sys_to",
        "crm_host_to", "on_node", "task", "attr_name", "attr_regex", "attr_value", "attr_host", "attr_dampening", "id",
        "uname", "operation", "path", "position", "format", "epoch", "num_updates",
    ]
    private static let values = [
        "cib_query", "cib_modify", "cib_create", "cib_replace", "cib_delete", "cib_apply_diff", "cib_upgrade",
        "cib_bump",
        "cib_erase", "cib_notify", "cib_diff_notify", "st_fence", "st_query", "st_fence_history", "st_execute",
        "register",
        "st_notify", "st_notify_fence", "node-info", "list-nodes", "ping", "dc", "lrm_delete", "lrm_fail",
        "probe_again",
        "update", "update-both", "query", "value++", "value+=9223372036854775807", "(", ".*", "n1", "n2", "1", "2",
        "4354",
        "-9223372036854775808", "9223372036854775807", "", "nodes", "status", "//node", "//node[", "/cib", "create",
        "modify", "/cib/configuration/nodes/node[@id='1']", "99999999999999999999",
    ]

    private static func drawn(_ generator: inout SeededGenerator, depth: Int) -> XMLElement {
        var element = XMLElement(names[generator.below(names.count)])
        for _ in 0..<generator.below(6) {
            element[attributes[generator.below(attributes.count)]] = values[generator.below(values.count)]
        }
        if depth < 4 {
            for _ in 0..<generator.below(3) { element.children.append(drawn(&generator, depth: depth + 1)) }
        }
        return element
    }
}
