import Testing
import XMLTree

@testable import CIB

/// Settings that are stored but cause a warning because they have no effect.
@Suite struct IneffectiveSettingTests {
    private func said(of text: String) throws -> [String] {
        CIBProblem.ineffectiveSettings(in: try XMLElement(parsing: text)).map(\.description)
    }

    private func options(_ name: String, _ value: String, set: String = "cib-bootstrap-options") -> String {
        "<cluster_property_set id='\(set)'><nvpair id='o' name='\(name)' value='\(value)'/></cluster_property_set>"
    }

    @Test(arguments: [
        ("stonit-enabled", "Did you mean stonith-enabled?"), ("maintenance_mode", "Did you mean maintenance-mode?"),
        ("no-qorum-policy", "Did you mean no-quorum-policy?"), ("my-own", "there is no such cluster option"),
    ])
    func unknownClusterOptionIsReportedWithTheClosestMatchIfAny(name: String, words: String) throws {
        let said = try said(of: options(name, "false"))
        #expect(said.count == 1 && said.first?.contains("\(name)=\"false\"") == true)
        #expect(said.first?.contains(words) == true, "\(said)")
    }

    /// Present names, former ones, those of schemas before pacemaker-3, and the notes of agents.
    @Test(arguments: [
        ("stonith-enabled", "false"), ("fencing-enabled", "false"), ("dc-version", "2.1.5"),
        ("batch-limit", "INFINITY"),
        ("default-resource-stickiness", "1"), ("crmd-transition-delay", "1"), ("hana_ha1_glob_srmode", "sync"),
        ("azure-events_globalPullState", "IDLE"), ("cluster-recheck-interval", "PT5S"), ("dc-deadtime", "2minutes"),
    ])
    func recognizedClusterOptionsAreNotReportedAsIneffective(name: String, value: String) throws {
        #expect(try said(of: options(name, value)) == [])
    }

    @Test(arguments: [
        (
            "<primitive id='p' class='lsb' type='x'><meta_attributes id='m'><nvpair id='n' name='tagret-role' value='Stopped'/></meta_attributes></primitive>",
            "target-role"
        ),
        (
            "<rsc_defaults><meta_attributes id='m'><nvpair id='n' name='resource-stickyness' value='1'/></meta_attributes></rsc_defaults>",
            "resource-stickiness"
        ),
        (
            "<op id='o' name='start' interval='0'><meta_attributes id='m'><nvpair id='n' name='on_fail' value='stop'/></meta_attributes></op>",
            "on-fail"
        ),
        (
            "<op_defaults><meta_attributes id='m'><nvpair id='n' name='timout' value='1'/></meta_attributes></op_defaults>",
            "timeout"
        ),
        (
            "<primitive id='f' class='stonith' type='fence_x'><instance_attributes id='i'><nvpair id='n' name='pcmk_hostlist' value='a'/></instance_attributes></primitive>",
            "pcmk_host_list"
        ),
        (
            "<node id='1' uname='a'><instance_attributes id='i'><nvpair id='n' name='stanby' value='on'/></instance_attributes></node>",
            "standby"
        ),
    ])
    func misspelledNvpairNameIsReportedWithTheSuggestedSpelling(part: String, meant: String) throws {
        let said = try said(of: part)
        #expect(said.count == 1 && said.first?.contains("Did you mean \(meant)") == true, "\(said)")
    }

    @Test(arguments: [
        "<op id='o' name='monitor' interval='1d'/>", "<op id='o' name='monitor' interval='soon'/>",
        "<op id='o' name='monitor' interval='10s' timeout='PT5S'/>",
    ])
    func unparsableOperationIntervalOrTimeoutIsAnError(operation: String) throws {
        let said = try said(
            of: "<primitive id='p' class='lsb' type='x'><operations>\(operation)</operations></primitive>")
        #expect(said.count == 1 && said.first?.hasPrefix("error: ") == true && said.first?.contains("id=\"o\"") == true)
    }

    @Test(arguments: [
        ("stonith-watchdog-timeout", "10s", "NOT assumed to be fenced"),
        ("election-timeout", "1min", "without an election"),
    ])
    func clusterOptionWithoutEffectIsReportedWithTheReason(name: String, value: String, words: String) throws {
        let said = try said(of: options(name, value))
        #expect(said.count == 1 && said.first?.contains("\(name)=\"\(value)\" has no effect") == true)
        #expect(said.first?.contains(words) == true, "\(said)")
    }

    @Test(arguments: [("enable-acl", "true"), ("no-quorum-policy", "freeze"), ("stonith-watchdog-timeout", "0")])
    func clusterOptionWithSupportedValueIsNotReportedAsIneffective(name: String, value: String) throws {
        #expect(try said(of: options(name, value)) == [])
    }

    @Test(arguments: [
        ("<primitive id='p' class='nagios' type='check_tcp'/>", "primitive id=\"p\""),
        ("<primitive id='p' class='upstart' type='ssh'/>", "primitive id=\"p\""),
        ("<cib remote-tls-port='9898'/>", "remote-tls-port in cib"),
        ("<cib remote-clear-port='9898'/>", "remote-clear-port in cib"),
        ("<date_spec id='d' moon='1'/>", "moon in date_spec"),
        ("<duration id='d' weekdays='1'/>", "weekdays in duration"),
        (
            "<meta_attributes id='m'><nvpair id='r' name='restart-type' value='restart'/></meta_attributes>",
            "restart-type=\"restart\" has no effect"
        ),
        ("<bundle id='b'><rkt image='i'/></bundle>", "rkt in bundle id=\"b\" has no effect"),
        ("<fencing-level id='l' target='n1' index='10' devices='f'/>", "fencing-level id=\"l\" has no effect"),
        (
            "<op_defaults><meta_attributes id='m'><nvpair id='i' name='interval' value='1s'/></meta_attributes></op_defaults>",
            "interval=\"1s\" has no effect"
        ),
        (
            "<op id='o' name='monitor' interval='1s'><meta_attributes id='m'><nvpair id='i' name='enabled' value='0'/></meta_attributes></op>",
            "enabled=\"0\" has no effect"
        ),
        (
            "<op id='o' name='monitor' interval='1s'><meta_attributes id='m'><nvpair id='i' name='requires' value='nothing'/></meta_attributes></op>",
            "it must be set as a meta-attribute of the resource"
        ),
        (
            "<op_defaults><meta_attributes id='m'><nvpair id='i' name='role_after_failure' value='Stopped'/></meta_attributes></op_defaults>",
            "no such operation meta-attribute"
        ),
        (
            "<node id='1' uname='a'><instance_attributes id='m'><nvpair id='i' name='resource-discovery-enabled' value='0'/></instance_attributes></node>",
            "resource-discovery-enabled=\"0\" has no effect"
        ),
        (
            "<cluster_property_set id='m'><nvpair id='i' name='notification-agent' value='/a'/></cluster_property_set>",
            "configure an alert instead"
        ),
    ])
    func unsupportedElementsAndAttributesAreReported(part: String, words: String) throws {
        let said = try said(of: part)
        #expect(said.count == 1 && said.first?.contains(words) == true, "\(said)")
    }

    /// A change may name only a small part of the CIB. Only that part is checked, not settings that existed before.
    @Test func checkOfCIBChangeIgnoresPreexistingIneffectiveSettings() throws {
        let set = "/cib/configuration/crm_config/cluster_property_set[@id='cib-bootstrap-options']"
        func patch(_ operation: String, _ path: String, _ inside: String) throws -> CIBOperation {
            .patch(
                try CIBPatch(
                    XMLElement(
                        parsing: "<diff format='2'><change operation='\(operation)' path=\"\(path)\" position='0'>"
                            + "\(inside)</change></diff>")))
        }
        let misspelt = "<nvpair id='s' name='stonit-enabled' value='false'/>"
        let changes: [(CIBOperation, String)] = [
            (.modify(try XMLElement(parsing: "<nvpair id='o' value='10s'/>")), "NOT assumed to be fenced"),
            (.create(try XMLElement(parsing: misspelt), in: .xpath(set)), "Did you mean stonith-enabled"),
            (try patch("create", set, misspelt), "Did you mean stonith-enabled"),
            (
                try patch(
                    "modify", set + "/nvpair[@id='o']",
                    "<change-list><change-attr operation='set' name='value' value='10s'/></change-list>"),
                "NOT assumed to be fenced"
            ),
        ]
        for (change, words) in changes {
            var document = cib(
                options: options("stonith-watchdog-timeout", "0"),
                attributes: "validate-with='pacemaker-3.9' remote-tls-port='1'")
            try document.make(change)
            let said = CIBProblem.ineffectiveSettings(of: change, in: document).map(\.message)
            #expect(said.count == 1 && said.first?.contains(words) == true, "\(said)")
        }
    }

    @Test func fullVerificationIncludesIneffectiveSettings() {
        let document = cib(
            options: options("election-timeout", "1min"),
            attributes: "validate-with='pacemaker-3.9' remote-tls-port='1'")
        #expect(document.verify().count == 2)
    }
}
