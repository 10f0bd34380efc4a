import Testing

@testable import PacemakerTools

private func cib(
    options: String = "<nvpair id='o' name='stonith-enabled' value='false'/>", resources: String = "",
    constraints: String = "", schema: String = "pacemaker-3.9", status: String = ""
) -> String {
    """
    <cib validate-with='\(schema)' epoch='1' num_updates='0' admin_epoch='0'><configuration>
    <crm_config><cluster_property_set id='c'>\(options)</cluster_property_set></crm_config>
    <nodes><node id='1' uname='n1'/></nodes>
    <resources>\(resources)</resources>
    <constraints>\(constraints)</constraints></configuration>\(status)</cib>
    """
}

private let web = "<primitive id='web' class='lsb' type='x'/>"

private func verify(_ text: String, _ words: String...) -> ToolRun {
    run(runVerifyTool, ["-x", "cib.xml"] + words, files: ["cib.xml": text])
}

private let faulty = "crm_verify: Errors found during check: config not valid\n"

@Suite struct CrmVerifyToolTests {
    @Test func validConfigurationPassesWithoutOutput() {
        #expect(verify(cib(resources: web)) == ToolRun(code: 0, output: "", error: ""))
    }

    @Test func fileThatExceedsALimitOfTheClusterIsAnError() {
        let outcome = verify(cib(constraints: "<rsc_location id='l' rsc-pattern='a{5000}' node='n1' score='1'/>"))
        #expect(outcome.code == 78 && outcome.error.hasPrefix("cib.xml:5: rsc-pattern exceeds the limit"))
    }

    @Test func onlineNodeThatALostTicketMakesUncleanIsReported() {
        let status = """
            <status><node_state id='1' uname='n1' in_ccm='true' crmd='online' join='member' expected='member'>
            <lrm id='1'><lrm_resources><lrm_resource id='web' class='lsb' type='x'>
            <lrm_rsc_op id='web_last_0' operation='start' call-id='1' rc-code='0' op-status='0' interval='0'/>
            </lrm_resource></lrm_resources></lrm></node_state></status>
            """
        let ticket = "<rsc_ticket id='t' rsc='web' ticket='site' loss-policy='fence'/>"
        let outcome = verify(cib(options: "", resources: web, constraints: ticket, status: status), "-VV")
        #expect(outcome.error.contains("Node n1 is unclean but cannot be fenced"))
    }

    @Test func fencingEnabledWithoutFenceDeviceIsAnError() {
        #expect(verify(cib(options: "")).error == faulty + "-V may provide more details\n")
        #expect(
            verify(cib(options: ""), "-V")
                == ToolRun(
                    code: 78, output: "",
                    error: """
                        (unpack_resources) \terror: Resource start-up disabled since no STONITH resources have been defined
                        (unpack_resources) \terror: Either configure some or disable STONITH with the stonith-enabled option
                        (unpack_resources) \terror: NOTE: Clusters with shared data need STONITH to ensure data integrity

                        """ + faulty))
    }

    /// Bad XML, bad schema, bad references, bad scores, ids given twice: file, line, what and what was expected.
    @Test(arguments: [
        ("<cib\n", "cib.xml:2: parser error : Couldn't find end of Start Tag cib line 1", false),
        (
            cib(resources: "<machine id='m'/>"),
            "cib.xml:4: machine id=\"m\" is not allowed in resources by schema pacemaker-3.9: expected primitive, "
                + "group, clone, master, template or bundle", true
        ),
        (
            cib(constraints: "<rsc_location id='l' rsc='ghost' node='n1' score='1'/>"),
            "cib.xml:5: rsc_location id=\"l\" refers to rsc=\"ghost\", which does not exist", true
        ),
        (
            cib(resources: web, constraints: "<rsc_location id='l' rsc='web' node='n1' score='much'/>"),
            "cib.xml:5: rsc_location id=\"l\" has score=\"much\": expected an integer, INFINITY, +INFINITY or -INFINITY",
            true
        ),
        (
            cib(resources: web + web), "cib.xml:4: primitive id=\"web\" has the same id as another element (primitive)",
            true
        ),
        (
            cib(schema: "pacemaker-9.9"),
            "cib.xml:1: cib has validate-with=\"pacemaker-9.9\", which is not a known schema", true
        ),
    ])
    func xmlAndSchemaErrorsAreReportedWithFileAndLine(_ text: String, _ first: String, _ isXML: Bool) {
        let result = verify(text, "-V")
        let lines = result.error.split(separator: "\n").map(String.init)
        #expect(result.code == 78 && lines.first == first)
        #expect(lines.contains("(main) \terror: CIB did not pass schema validation") == isXML)
        #expect(lines.last.map { $0 + "\n" } == faulty)
    }

    @Test(arguments: [
        (
            cib(
                resources: "<primitive id='p' class='lsb' type='x'><meta_attributes id='m'>"
                    + "<nvpair id='n' name='requires' value='fencing'/></meta_attributes></primitive>"),
            "(unpack_requires) \twarning: p requires fencing but fencing is disabled", "Warnings"
        ),
        (
            cib(options: "<nvpair id='o' name='stonith-enabled' value='perhaps'/>"),
            "(cluster_option_value) \terror: Using default value for cluster option 'stonith-enabled' because 'perhaps' is "
                + "invalid", "Errors"
        ),
        (
            cib(
                resources: web,
                constraints: "<rsc_order id='o1' first='web' then='web' kind='Serialize' symmetrical='true'/>"),
            "(get_ordering_symmetry) \twarning: Ignoring symmetrical for 'o1' because not valid with kind of 'Serialize'",
            "Warnings"
        ),
        (
            cib(resources: web, constraints: "<rsc_colocation id='k' rsc='web' with-rsc='k' score='1'/>"),
            "(unpack_colocation_tags) \terror: Ignoring constraint 'k' because 'k' is not a valid resource or tag",
            "Errors"
        ),
        (
            cib(resources: web, status: "<status><node_state id='9' uname='n9'/></status>"),
            "(unpack_node_state) \twarning: Ignoring recorded node state for 'n9' because it is no longer in the configuration",
            "Warnings"
        ),
    ])
    func crmVerifyReportsSettingsThatAreInvalidOrHaveNoEffect(_ text: String, _ line: String, _ kind: String) {
        let result = verify(text, "-VV")
        #expect(result.code == 78)
        #expect(result.error.contains(line + "\n") && result.error.contains("crm_verify: \(kind) found during check"))
    }

    @Test func invalidDateInRuleIsLoggedButVerificationPasses() {
        let rule = "<rule id='r' score='1'><date_expression id='d' operation='lt' end='soon'/></rule>"
        let result = verify(
            cib(resources: web, constraints: "<rsc_location id='l' rsc='web'>\(rule)</rsc_location>"), "-V")
        #expect(result.error == "(parse_date) \terror: 'soon' is not a valid ISO 8601 date/time specification\n")
        #expect(result.code == 0)
    }

    @Test func oldSchemaIsUpgradedBeforeVerification() {
        let old = cib(options: "<nvpair id='o' name='stonith_enabled' value='false'/>", schema: "pacemaker-2.3")
        #expect(verify(old).code == 0)
        #expect(verify(cib(schema: "none")).error.hasPrefix("Schema validation of configuration is disabled"))
    }

    @Test func crmVerifyReadsTheCIBFromTheSelectedSource() {
        #expect(run(runVerifyTool, ["-X", cib()]).code == 0)
        #expect(run(runVerifyTool, ["-p"], files: ["-": cib()]).code == 0)
        // Front ends show each line as an error, and know themselves which options there are.
        let odd = cib(
            options: "<nvpair id='o' name='stonith-enabled' value='false'/><nvpair id='p' name='yoyo' value='1'/>")
        #expect(verify(odd).error.contains("yoyo"))
        #expect(run(runVerifyTool, ["-p"], files: ["-": odd]) == ToolRun(code: 0, output: "", error: ""))
        #expect(run(runVerifyTool, ["-L"], cluster: .success(Array(cib().utf8))).code == 0)
        #expect(run(runVerifyTool, ["-L"], cluster: .failure(.noInput)).code == 66)
        #expect(run(runVerifyTool, ["-x", "none"]).error == "crm_verify: Couldn't parse input file: none\n")
        #expect(run(runVerifyTool, ["-X", "<a/>"]).code == 76)
        #expect(run(runVerifyTool, []).code == 1)
    }
}
