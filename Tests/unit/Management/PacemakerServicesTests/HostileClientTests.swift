import Agents
import Basics
import Foundation
import ResourceManager
import Testing
import XMLTree

@testable import PacemakerServices

/// Fuzzes each daemon with random messages built from its own vocabulary. Nothing may crash, and a well-behaved client
/// must still get correct responses.
///
/// Set `LOCKSTEP_MESSAGES=1000000` to send a million messages.
@Suite struct HostileClientTests {
    private static let count =
        (ProcessInfo.processInfo.environment["LOCKSTEP_MESSAGES"].flatMap { Int($0) } ?? 8000) / 4

    private static let honest = [
        "<cib_command cib_op='cib_query' cib_callid='2' cib_callopt='4352'/>",
        "<cib_command cib_op='cib_query' cib_callopt='4354' cib_section=\"//node[@id='2']\"/>",
        "<cib_command cib_op='cib_create' cib_section='nodes'><cib_calldata><node id='9' uname='n9'/></cib_calldata></cib_command>",
        "<cib_command cib_op='cib_modify' cib_callopt='16' cib_section='resources'><cib_calldata><tags/></cib_calldata></cib_command>",
        "<cib_command cib_op='cib_apply_diff'><cib_calldata><diff format='2'><change operation='create' path='/cib' position='0'/></diff>"
            + "</cib_calldata></cib_command>",
        "<cib-callback cib_op='cib_notify' cib_notify_type='cib_diff_notify' cib_notify_activate='1'/>",
        "<op task='update' attr_name='ping' attr_value='value+=3' attr_dampening='5s'/>",
        "<op task='query' attr_name='ping' attr_host='n1'/>", "<op task='peer-remove' attr_host='n2'/>",
        "<m crm_task='hello'/>", "<m crm_task='ping' crm_sys_to='dc' reference='r'/>",
        "<m crm_task='lrm_refresh' crm_host_to='n2'><crm_xml><rsc_op><primitive id='x'/></rsc_op></crm_xml></m>",
        "<stonith_command st_op='register' st_clientname='x'/>", "<stonith_command st_op='st_query' st_target='n2'/>",
        "<stonith_command st_op='st_fence' st_target='n2' st_device_action='reboot' st_timeout='9'><st_calldata/></stonith_command>",
        "<stonith_command st_op='st_fence_history' st_callopt='16'><st_calldata><st_history_list/></st_calldata></stonith_command>",
        "<m crm_task='pe_calc' reference='r'><crm_xml><cib/></crm_xml></m>", "<c lrmd_op='register'/>",
        executor("register", "lrmd_class='ocf' lrmd_provider='p' lrmd_type='T'"),
        executor("register", "lrmd_class='stonith' lrmd_type='fence_x'"), executor("unregister"), executor("info"),
        executor("exec", "lrmd_rsc_action='start' lrmd_timeout='9' lrmd_rsc_start_delay='0'"),
        executor("exec", "lrmd_rsc_action='stop'"), executor("exec", "lrmd_rsc_action='monitor' lrmd_rsc_interval='5'"),
        executor("cancel", "lrmd_rsc_action='monitor' lrmd_rsc_interval='5'"), "<c lrmd_op='lrmd_get_recurring'/>",
    ]

    private static func executor(_ command: String, _ attributes: String = "") -> String {
        "<c lrmd_op='lrmd_rsc_\(command)' lrmd_callopt='3'><lrmd_calldata><lrmd_rsc lrmd_rsc_id='x' \(attributes)>"
            + "<attributes a='1'/></lrmd_rsc></lrmd_calldata></c>"
    }

    private static let values = [
        "", "0", "1", "-1", "4354", "99999999999999999999", "n1", "n2", "//*", "//node[", "/cib/configuration", "all",
        "cib_query",
        "cib_replace", "cib_erase", "cib_delete", "st_notify", "update", "refresh", "clear-failure", "value++",
        "((((((", "\u{FFFF}", "é\n\"<",
    ]

    /// Changes some of a message: attributes, names, what is inside.
    private func damage(_ element: inout XMLElement, _ others: [XMLElement], _ generator: inout SeededGenerator) {
        for index in element.attributes.indices where generator.chance(0.3) {
            element.attributes[index].value = Self.values[generator.below(Self.values.count)]
        }
        if generator.chance(0.1), !element.attributes.isEmpty {
            element.attributes.remove(at: generator.below(element.attributes.count))
        }
        for index in element.children.indices where generator.chance(0.7) {
            damage(&element.children[index], others, &generator)
        }
        let other = others[generator.below(others.count)]
        if generator.chance(0.2) { element.children.append(other) }
        if generator.chance(0.1) { element.children = [] }
        if generator.chance(0.1), let taken = other.attributes.first { element[taken.name] = taken.value }
        if generator.chance(0.05) { element.name = other.name }
    }

    @Test(arguments: UInt64(1)...4) func fuzzedMessagesDoNotCrashTheDaemonOrBlockOtherClients(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let messages = try Self.honest.map { try XMLElement(parsing: Array($0.utf8)) }
        let start = "<configuration><nodes><node id='2' uname='n2'/></nodes></configuration><status/>"
        var talk = try IPCHarness(start)
        talk.connect(1, to: .launcher)
        var last: UInt64 = 1
        for round in 0..<Self.count {
            // The client is allowed to change the CIB, so the test starts with a new one from time to time.
            if round % 500 == 0 {
                talk = try IPCHarness(start)
                talk.connect(1, to: .launcher)
            }
            if round % 50 == 0 {
                last += 1
                talk.connect(last, to: PacemakerService.allCases[generator.below(PacemakerService.allCases.count)])
            }
            var message = messages[generator.below(messages.count)]
            if generator.chance(0.9) { damage(&message, messages, &generator) }
            talk.receive(.clientSent(message, by: last, number: generator.chance(0.7) ? 1 : nil))
            if generator.chance(0.2) { talk.finishAgents(generator.chance(0.7) ? .exited(0) : .timedOut) }
            if generator.chance(0.1) { talk.wait() }
            if generator.chance(0.1) { talk.receive(.jobFinished(.scheduleComputed(.failed("none")))) }
            guard round % 100 == 0 else { continue }
            let answer = try talk.answer("<m crm_task='ping' crm_sys_to='pacemakerd' reference='r'/>", to: 1)
            #expect(answer != nil)
        }
    }
}
