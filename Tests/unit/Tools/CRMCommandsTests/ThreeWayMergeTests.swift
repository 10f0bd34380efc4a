import CIB
import CRMSyntax
import Testing
import XMLTree

/// Each case makes a change with one command, makes a later change with another, and then reverts the first.
@Suite struct ThreeWayMergeTests {
    private func cluster(after lines: String...) throws -> TestCluster {
        let cluster = try TestCluster(
            ["a", "b", "c", "d", "e"].map { "primitive \($0) ocf:heartbeat:Dummy" } + [
                "primitive p ocf:heartbeat:Dummy params state=1 op monitor interval=10s", "group g c d e",
                "location home p 10: n1", "property stonith-enabled=false",
            ])
        for line in lines { try crm(line, on: cluster) }
        return cluster
    }

    private func crm(_ lines: String, on cluster: TestCluster) throws {
        for line in lines.split(separator: ";") {
            let outcome = try run(String(line), on: cluster)
            try #require(outcome.status == 0, "\(line): \(outcome.errors)")
        }
    }

    private func revert(_ change: String, after later: String) throws -> (text: [Substring], conflicts: [String]) {
        let cluster = try cluster()
        let old = cluster.stored
        try crm(change, on: cluster)
        var reversal = ConfigurationDraft(cluster.stored)
        reversal.configuration = old.configuration
        try crm(later, on: cluster)
        let merged = RebasedDraft(reversal, onto: cluster.stored)
        cluster.stored = try CIBDocument(merged.draft.edited)
        return (try text(cluster), merged.conflicts)
    }

    private func text(_ cluster: TestCluster) throws -> [Substring] {
        try run("configure show", on: cluster).output.split(separator: "\n").sorted()
    }

    @Test(arguments: [
        ("resource meta a set priority 5", "resource stop a"),
        ("configure rsc_defaults priority=5", "configure rsc_defaults resource-stickiness=1"),
        ("node standby n1", "node attribute n1 set rack 2"),
        ("resource param p set state 2", "resource stop p"),
        ("configure group h a b", "resource meta a set priority 5"),
        ("configure clone h a", "resource stop b"),
        ("configure delete home", "configure location other a 5: n2"),
        ("configure modgroup g remove d", "resource meta d set priority 5"),
        ("configure modgroup g remove c", "configure modgroup g add a"),
        ("configure modgroup g add a", "configure modgroup g remove c"),
        ("configure primitive x ocf:heartbeat:Dummy", "configure primitive y ocf:heartbeat:Dummy"),
        ("configure primitive x ocf:heartbeat:Dummy", "configure delete x --force"),
        ("resource meta a set priority 5", "resource meta a delete priority"),
    ])
    func revertKeepsAnIndependentLaterChange(change: String, later: String) throws {
        let reverted = try revert(change, after: later)
        let expected = try cluster()
        // The later change may refer to what the first one created, and then leaves nothing to keep.
        _ = try run(later, on: expected)
        #expect(reverted.conflicts == [])
        #expect(try reverted.text == text(expected))
    }

    @Test(arguments: [
        ("resource meta a set priority 5", "resource meta a set priority 6", "priority of a was changed"),
        ("resource param p set state 2", "resource param p set state 3", "state of p was changed"),
        ("resource param p set state 2", "resource param p delete state", "state of p was deleted"),
        ("resource param p delete state", "resource param p set state 3", "state of p was changed"),
        ("resource param p set state 2", "configure delete p", "p was deleted"),
        ("resource move a n1", "resource move a n2", "cli-prefer-a was changed"),
        ("configure primitive x ocf:heartbeat:Dummy", "resource stop x", "x was changed"),
        ("configure primitive x ocf:heartbeat:Dummy", "configure location l x 5: n1", "refers to rsc=\"x\""),
        ("configure primitive x ocf:heartbeat:Dummy", "configure tag t a x", "refers to id=\"x\""),
        ("configure primitive x ocf:heartbeat:Dummy", "configure modgroup g add x", "x was moved or deleted"),
        ("configure primitive f stonith:fence_test", "configure fencing_topology n1: f", "refers to \"f\""),
        ("configure delete home", "configure delete p", "refers to rsc=\"p\""),
        ("configure delete a", "configure primitive a ocf:pacemaker:Dummy", "a was created"),
        ("configure delete a", "configure location a b 5: n1", "\"a\""),
        ("configure group h a", "configure modgroup h add b", "h was changed"),
        ("configure modgroup g remove e", "configure group h a e", "e was moved or deleted"),
        ("configure modgroup g remove e", "configure modgroup g add a", "the order in g was changed"),
        (
            "configure modgroup g remove c;configure modgroup g add c", "configure modgroup g add a",
            "the order in g was changed"
        ),
        (
            "crm_attribute -n stonith-enabled -D", "configure property fencing-enabled=true",
            "fencing-enabled was changed"
        ),
    ])
    func revertReportsAContradictingLaterChange(change: String, later: String, conflict: String) throws {
        let conflicts = try revert(change, after: later).conflicts
        #expect(conflicts.contains { $0.contains(conflict) }, "\(conflicts)")
    }

    private func merge(_ base: String, _ wanted: String, _ present: String) throws -> (String, [String]) {
        let versions = try [base, wanted, present].map { try XMLElement(parsing: $0.replacing("'", with: "\"")) }
        let merge = ThreeWayMerge(from: versions[0], to: versions[1], onto: versions[2])
        return (merge.result.compact().replacing("\"", with: "'"), merge.conflicts)
    }

    @Test(arguments: [
        ("abc", "bac", "abc", "bac"), ("abc", "bac", "ab", "ba"), ("abc", "bac", "acb", nil),
        ("ac", "abc", "acd", "abcd"), ("ac", "abc", "adc", nil), ("ab", "abc", "bac", "bac"),
        ("a", "abc", "acb", nil), ("ab", "abc", "ba", nil),
    ])
    func orderInResourceSetIsMergedOnlyIfItIsUnambiguous(
        base: String, wanted: String, present: String, expected: String?
    ) throws {
        func set(_ members: String) -> String {
            "<resource_set id='s'>\(members.map { "<resource_ref id='\($0)'/>" }.joined())</resource_set>"
        }
        let (result, conflicts) = try merge(set(base), set(wanted), set(present))
        #expect(
            expected.map { result == set($0) && conflicts.isEmpty } ?? (conflicts == ["the order in s was changed"]))
    }

    @Test func settingIsRecognizedAfterAnotherToolHasChangedItsID() throws {
        func node(_ id: String, _ value: Int) -> String {
            "<node id='1'><utilization id='\(id)'><nvpair id='\(id)1' name='x' value='\(value)'/></utilization></node>"
        }
        #expect(try merge(node("s", 1), node("s", 2), node("t", 1)) == (node("t", 2), []))
    }

    @Test func valueAddedUnderARuleDoesNotOutliveTheRule() throws {
        func node(_ pairs: String) -> String {
            "<node id='1'><utilization id='s'><rule id='r'/>\(pairs)</utilization></node>"
        }
        #expect(try merge(node(""), "<node id='1'/>", node("<nvpair name='x' value='1'/>")).1 == ["s was changed"])
    }

    @Test func commentsOfBothSidesAreKept() throws {
        let (result, conflicts) = try merge("<a><b/></a>", "<a><!--1--><b/></a>", "<a><b/><!--2--></a>")
        #expect(result == "<a><!--1--><b/><!--2--></a>" && conflicts.isEmpty)
    }
}
