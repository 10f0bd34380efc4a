import Basics
import CIB
import Foundation
import Testing
import XMLTree

@testable import CRMSyntax
@testable import CommandSession
@testable import ToolSupport

/// Whatever text the fields of a CIB have, what the commands print reads back as the same CIB.
@Suite struct PrintedTextTests {
    /// A value that begins with `%` may become any text. So may one with `?`, but `verify` would then object.
    private static let template = """
        <cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
        <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o1" name="stonith-enabled" value="false"/>
          <nvpair id="o2" name="%site" value="%x"/></cluster_property_set>
          <cluster_property_set id="night"><rule id="o3" score="INFINITY"><expression id="o4" attribute="%a" operation="defined"/></rule>
          <nvpair id="o5" name="%shift" value="%x"/></cluster_property_set></crm_config>
        <nodes><node id="1" uname="n1" description="%x"><instance_attributes id="n3"><nvpair id="n4" name="%rack" value="%x"/>
          </instance_attributes><utilization id="n5"><nvpair id="n6" name="%cpu" value="?1"/></utilization></node>
          <node id="?2" uname="?n2"/></nodes>
        <resources><template id="base" class="ocf" provider="%acme" type="%Base" description="%x"/>
          <primitive id="op" template="base"><!--%x--><meta_attributes id="p1"><nvpair id="p2" name="%note" value="%x"/></meta_attributes></primitive>
          <primitive id="unit" class="systemd" type="%x" description="%x"/>
          <primitive id="power" class="stonith" type="%fence_x"/>
          <group id="g" description="%x"><!--%x--><meta_attributes id="g1"><nvpair id="g2" name="%note" value="%x"/></meta_attributes>
          <primitive id="größe" class="ocf" provider="%acme" type="%App">
            <instance_attributes id="a1" score="5"><rule id="a2" score="INFINITY">
              <expression id="a3" attribute="%a" operation="eq" value="%x"/></rule><nvpair id="a4" name="%p" value="%x"/></instance_attributes>
            <instance_attributes id="shared"><!--%x--><nvpair id="named" name="%q" value="%x"/><nvpair id="a5" name="%flag"/></instance_attributes>
            <operations><op id="a6" name="?monitor" interval="?10s" description="%x">
              <instance_attributes id="a7"><nvpair id="a8" name="%depth" value="%x"/></instance_attributes>
              <meta_attributes id="a9"><nvpair id="a10" name="%note" value="%x"/></meta_attributes></op></operations></primitive>
          <primitive id="b" class="ocf" provider="acme" type="App"><instance_attributes id-ref="shared"/>
            <meta_attributes id="b1"><nvpair id-ref="named" name="%r"/></meta_attributes></primitive></group>
          <clone id="c" description="%x"><group id="inner"><primitive id="meta" class="lsb" type="%x"/></group></clone>
          <bundle id="box" description="%x"><docker image="%x" options="%x"/>
            <network control-port="3122" host-interface="%x"><port-mapping id="box1" port="80"/></network>
            <storage><storage-mapping id="box2" source-dir="%x" target-dir="%x"/></storage>
            <primitive id="boxed" class="ocf" provider="acme" type="App"/></bundle></resources>
        <constraints><rsc_location id="l1" rsc="g" score="5" node="?n1"/><rsc_location id="l2" rsc-pattern="?x" score="1" node="n1"/>
          <rsc_location id="l3" rsc="c"><rule id="r1" score-attribute="%x" boolean-op="or"><!--%x-->
            <expression id="r2" attribute="%a" operation="ne" value="%x" value-source="param"/>
            <date_expression id="r3" operation="gt" start="?2030-01-01"/>
            <date_expression id="r4" operation="date_spec"><date_spec id="r5" hours="?9-16"/></date_expression>
            <date_expression id="r6" operation="in_range" start="?2030-01-01"><duration id="r7" years="?1"/></date_expression></rule></rsc_location>
          <rsc_colocation id="k" score="5" rsc="unit" with-rsc="g" node-attribute="%x"/>
          <rsc_colocation id="k2" score="5" rsc="op" with-rsc="g" influence="false"/>
          <rsc_order id="s" kind="Optional"><resource_set id="s1"><resource_ref id="g"/><resource_ref id="c"/></resource_set>
            <resource_set id="s2"><resource_ref id="op"/></resource_set>
            <resource_set id="s3" sequential="false" require-all="false"><resource_ref id="unit"/></resource_set></rsc_order>
          <rsc_ticket id="s-0" rsc="g" ticket="%x"/></constraints>
        <fencing-topology><fencing-level id="f1" target="?n1" index="1" devices="power"/>
          <fencing-level id="f2" target-pattern="?x" index="1" devices="power"/>
          <fencing-level id="f3" target-attribute="%a" target-value="%x" index="1" devices="power"/></fencing-topology>
        <rsc_defaults><meta_attributes id="z"><!--%x--><nvpair id="d1" name="note" value="%x"/></meta_attributes>
          <meta_attributes id="y"><nvpair id="d2" name="note" value="%x"/><nvpair id="d3" name="note" value="%x"/></meta_attributes></rsc_defaults>
        <op_defaults><meta_attributes id-ref="z"/></op_defaults>
        <tags><tag id="t"><obj_ref id="g"/><obj_ref id="op"/></tag></tags>
        <acls><acl_role id="read" description="%x"><acl_permission id="e1" kind="read" xpath="?/cib" description="%x"/>
          <acl_permission id="e2" kind="write" object-type="%nvpair" attribute="%value"/>
          <acl_permission id="e3" kind="deny" reference="a8"/></acl_role><acl_target id="%alice"><role id="read"/></acl_target></acls>
        <alerts><alert id="mail" path="%/x" description="%x"><select><select_attributes><attribute id="m1" name="%a"/></select_attributes></select>
          <recipient id="m2" value="%x" description="%x"><instance_attributes id="m3"><nvpair id="m4" name="%k" value="%x"/>
          </instance_attributes></recipient></alert></alerts>
        </configuration><status/></cib>
        """

    private static let pieces = [
        "\\", "\\\\", "\\\n", "\\ \n", "\\\r\n", "\\x2d", "\r", "\n", "\r\n", "\t", " ", "\"", "'", "“", "”", "’", "–",
        "\u{a0}", "\u{2028}", "\u{85}", "\u{200b}", "\u{feff}", "\u{ad}", "\u{301}", "\"\u{301}", "\\\u{301}", "#",
        "\n#",
        "$", "$id=", "$(x)", "=", ":", "@", "/", "{", "}", "(", "]", "<", "&", "a", "ä", "7", "op", "meta", "params",
        "rule", "xml", "to", "date", "or", "inf:", "description=", "a long text that has to be wrapped on a terminal",
    ]

    /// - Parameter isValid: Whether the configuration has to pass `verify`.
    private static func document(seed: UInt64, isValid: Bool = false) throws -> CIBDocument {
        var random = SeededGenerator(seed: seed)
        let share = [0.1, 0.3, 1][Int(seed % 3)]
        func filled(_ slot: String, mayBeEmpty: Bool) -> String {
            guard slot.hasPrefix("%") || slot.hasPrefix("?") else { return slot }
            guard random.chance(share), slot.hasPrefix("%") || !isValid else { return String(slot.dropFirst()) }
            let count = mayBeEmpty ? random.below(5) : 1 + random.below(4)
            return (0..<count).map { _ in pieces[random.below(pieces.count)] }.joined()
        }
        func fill(_ element: inout XMLElement) {
            for (index, attribute) in element.attributes.enumerated() {
                let mayBeEmpty = ["value", "description"].contains(attribute.name)
                element.attributes[index].value = filled(attribute.value, mayBeEmpty: mayBeEmpty)
            }
            element.commentsBefore = element.commentsBefore.map { filled($0, mayBeEmpty: true) }
            for index in element.children.indices { fill(&element.children[index]) }
        }
        var root = try XMLElement(parsing: template)
        fill(&root)
        return try CIBDocument(parsing: Array(root.compact().utf8))
    }

    private func makeCluster(with document: CIBDocument) throws -> TestCluster {
        let cluster = try TestCluster()
        cluster.stored = document
        cluster.isLive = false
        return cluster
    }

    /// The objects as bytes, because strings that differ in their combining marks can be equal. The IDs of their parts
    /// are left out unless something refers to them, and so are the comments of their parts.
    private func content(of configuration: XMLElement) -> [[UInt8]] {
        func essence(_ element: XMLElement, isObject: Bool) -> XMLElement {
            var result = XMLElement(element.name)
            result.attributes = element.attributes.sorted { $0.name < $1.name }
            let keepsID = isObject || isResource(element) || isReference(element)
            if !keepsID, !["shared", "named", "a8"].contains(element.id) { result["id"] = nil }
            let children = element.children.filter { !isResource($0) } + element.children.filter(isResource)
            result.children = children.map { essence($0, isObject: false) }
            return result
        }
        return orderedObjects(of: configuration).map {
            Array(($0.element.commentLines.joined() + essence($0.element, isObject: true).compact()).utf8)
        }
    }

    private func expectSame(_ new: XMLElement, as old: XMLElement, _ way: String) {
        let (after, before) = (content(of: new), content(of: old))
        let difference = zip(after, before).first { $0 != $1 }.map {
            [$0, $1].map { String(decoding: $0, as: UTF8.self) }
        }
        #expect(after.count == before.count && difference == nil, "\(way): \(difference ?? [])")
    }

    @Test(arguments: 1...60 as ClosedRange<UInt64>) func shownTextBuildsTheSameCIBFromNothing(seed: UInt64) throws {
        let configuration = try Self.document(seed: seed).configuration
        let ways: [(name: String, breaksLines: Bool, width: Int?, lineEnd: String)] = [
            ("saved", true, nil, "\n"), ("one object a line", false, nil, "\n"), ("on a terminal", true, 40, "\n"),
            ("checked out on Windows", true, nil, "\r\n"),
        ]
        for way in ways {
            let renderer = ConfigurationText(of: configuration, breaksLines: way.breaksLines)
            let text = orderedObjects(of: configuration).map { renderer.render($0, width: way.width) + "\n" }.joined()
            let saved = text.unicodeScalars.map { $0 == "\n" ? way.lineEnd : String($0) }.joined()
            let statements = try splitLines(saved).map { line, words, comments in
                var statement = try parseStatement(words)
                statement.element.comments = comments
                return LoadedStatement(line: line, statement: statement)
            }
            var draft = ConfigurationDraft(CIBDocument())
            var index = ObjectIndex(draft, expecting: statements)
            for loaded in LoadedStatement.inOrder(statements) {
                try draft.add(loaded.statement, .replace, using: &index)
            }
            draft.closeGaps()
            expectSame(draft.configuration, as: configuration, way.name)
        }
    }

    @Test(arguments: 61...66 as ClosedRange<UInt64>, ["", "xml"])
    func savingAndLoadingChangesNothing(seed: UInt64, format: String) throws {
        let document = try Self.document(seed: seed)
        try withDirectory { directory in
            let cluster = try makeCluster(with: document)
            #expect(try run("configure save \(format) \(directory)/saved", on: cluster).status == 0)
            for method in ["update", "replace", "push"] {
                let outcome = try run("configure load \(format) \(method) \(directory)/saved", on: cluster)
                #expect(outcome.status == 0 && cluster.changes.isEmpty, "\(method): \(outcome.errors)")
            }
        }
    }

    @Test(arguments: 67...72 as ClosedRange<UInt64>, ["", "xml"])
    func editingOneObjectKeepsTheOthers(seed: UInt64, format: String) throws {
        let document = try Self.document(seed: seed)
        var expected = document.configuration
        expected.editDescendant("tag", id: "t") { $0["id"] = "u" }
        let program = #"sed -e 's/^tag t /tag u /' -e 's/<tag id=\"t\"/<tag id=\"u\"/'"#
        for command in ["filter \"\(program)\"", "edit"] {
            let cluster = try makeCluster(with: document)
            let editor = ["EDITOR": program.replacing("\\", with: "") + " -i"]
            let outcome = try run("--force configure \(command) \(format)", on: cluster, environment: editor)
            #expect(outcome.status == 0, "\(outcome.errors)")
            expectSame(cluster.stored.configuration, as: expected, command)
        }
    }

    @Test(arguments: 73...84 as ClosedRange<UInt64>) func applyingAnExportChangesNothing(seed: UInt64) throws {
        let cluster = try makeCluster(with: Self.document(seed: seed, isValid: true))
        try withDirectory { directory in
            #expect(try run("configure export \(directory)/saved", on: cluster).status == 0)
            for command in ["diff", "apply"] {
                let outcome = try run("configure \(command) \(directory)/saved", on: cluster)
                #expect(outcome.status == 0 && cluster.changes.isEmpty, "\(outcome)")
            }
        }
    }

    @Test func exportOfTheFirstFormatKeepsWhatItOmitsAndANewerOneIsRefused() throws {
        let resources = ["a", "b"].map { #"<primitive id="\#($0)" class="lsb" type="x"/>"# }.joined()
        let sets = ["a", "b"].map { #"<resource_set id="s\#($0)"><resource_ref id="\#($0)"/></resource_set>"# }.joined()
        let xml = """
            <cib epoch="1" admin_epoch="0" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config>
            <cluster_property_set id="p"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>
            </crm_config><resources>\(resources)</resources><constraints>
            <rsc_colocation id="c" score="INFINITY" rsc="a" with-rsc="b" influence="false"/>
            <rsc_order id="o">\(sets)</rsc_order></constraints></configuration></cib>
            """
        let statements =
            "property p: stonith-enabled=false\nprimitive a lsb:x\nprimitive b lsb:x\ncolocation c inf: a b\norder o _rsc_set_ a b\n"
        func diff(heading: String) throws -> Outcome {
            let cluster = try makeCluster(with: CIBDocument(parsing: Array(xml.utf8)))
            var outcome: Outcome?
            try withDirectory { directory in
                try "# Lockstep configuration\(heading)\n\(statements)# End of the configuration\n".write(
                    toFile: directory + "/saved", atomically: true, encoding: .utf8)
                outcome = try run("configure diff \(directory)/saved", on: cluster)
            }
            return try #require(outcome)
        }
        #expect(try diff(heading: " for \"crm configure apply\".").status == 0)
        #expect(try diff(heading: ", format=2, for").output.contains("influence"))
        #expect(try diff(heading: ", format=3, for").errors.contains("has format 3"))
    }

    @Test(arguments: ["export", "save"], ["", "\u{feff}", "# Ours.\r\n"])
    func exportOfANewerFormatIsNotOverwritten(command: String, beginning: String) throws {
        let cluster = try TestCluster(["primitive a lsb:x"])
        try withDirectory { directory in
            for format in [2, 3] {
                let old = Data("\(beginning)# Lockstep configuration, format=\(format), for\nnovelty a\n".utf8)
                try old.write(to: URL(fileURLWithPath: directory + "/saved"))
                let outcome = try run("configure \(command) \(directory)/saved", on: cluster)
                let isKept = FileManager.default.contents(atPath: directory + "/saved") == old
                #expect(
                    [isKept, outcome.status != 0, outcome.errors.contains("format 3")].allSatisfy {
                        $0 == (format == 3)
                    })
            }
        }
    }

    /// XML reads back in any case, so the tests above would pass if everything were shown that way.
    @Test func onlyCarriageReturnsMakeAValueNeedXML() {
        for value in Self.pieces.flatMap({ first in Self.pieces.map { first + $0 } }) {
            let pair = XMLElement("nvpair", ["name": "p", "value": value])
            let primitive = XMLElement(
                "primitive", ["id": "a", "class": "lsb", "type": "x"],
                children: [XMLElement("instance_attributes", children: [pair])])
            let text = ConfigurationText(of: primitive).render(primitive)
            #expect(text.hasPrefix("xml ") == value.utf8.contains(UInt8(ascii: "\r")), "\(text)")
        }
    }

    @Test func containerWithItsMembersInsideItsXMLReplacesTheirOwnStatements() throws {
        let member = #"<primitive id="a" class="lsb" type="x"/>"#
        try withDirectory { directory in
            try "xml <group id=\"g\">\(member)</group>\nprimitive a lsb:x\n".write(
                toFile: directory + "/saved", atomically: true, encoding: .utf8)
            let cluster = try TestCluster()
            #expect(try run("configure load update \(directory)/saved", on: cluster).status == 0)
            #expect(
                cluster.stored.configuration.child("resources")?.children.map { $0.compact() }
                    == ["<group id=\"g\">\(member)</group>"])
        }
    }

    @Test(arguments: [true, false]) func pastedArgumentsGiveTheCleanResultOrNameTheCause(asCrmsh: Bool) throws {
        let cluster = try TestCluster()
        func configure(_ words: String...) throws -> Outcome {
            let line = (["configure", "primitive", "vip", "IPaddr2"] + words).map { "'\($0)'" }.joined(separator: " ")
            return try run(line, on: cluster, asCrmsh: asCrmsh)
        }
        #expect(try configure("ip=“10.0.0.1”").errors.contains("curly quote"))
        #expect(try configure("ip=10.0.0.1\u{a0}cidr_netmask=24").errors.contains("U+00A0"))
        #expect(try configure("ip=10.0.0.1", "meta", "target\u{2011}role=Stopped").errors.contains("dash"))
        #expect(try configure("ip=10.0.0.1", "\u{a0}").errors.contains("the end of the line"))
        #expect(cluster.changes.isEmpty)
        #expect(try configure("description=a “b”", "\u{a0}", "\u{a0}params\u{a0}\u{200b}ip=10.0.0.1").status == 0)
        #expect(
            try run("configure show vip", on: cluster).output
                == "primitive vip IPaddr2 \\\n\tdescription=\"a “b”\" \\\n\tparams ip=10.0.0.1\n")
    }

    @Test func scriptMayHaveValuesOfSeveralLinesAndPastedIndentation() throws {
        let cluster = try TestCluster()
        let lines = ["configure", "primitive a Dummy \\\u{a0}", "\u{a0}params state=\"x\\\\", "y\""]
        #expect(try run("", on: cluster, input: lines).status == 0)
        #expect(try run("resource param a show state", on: cluster).output == "x\\\ny\n")
        let outcome = try run("", on: cluster, input: ["configure", "primitive b Dummy params state=“x”"])
        #expect(outcome.errors.contains("line 2: ") && outcome.errors.contains("curly quote"))
    }

    @Test(arguments: ["password= hunter2", "password=my hunter2"])
    func restOfAPasswordIsNotNamedAsAParameter(words: String) throws {
        let errors = try run("configure primitive a Dummy params \(words)", on: TestCluster()).errors
        #expect(errors.contains("Put the password in quotes") && !errors.contains("hunter2"))
    }

    @Test func statementThatFailsInABatchLeavesTheEarlierOnesAsTheyAre() throws {
        func statement(_ text: String) throws -> ConfigurationStatement {
            try parseStatement(text.split(separator: " ").map(String.init))
        }
        var additions = PendingAdditions(to: ConfigurationDraft(CIBDocument()))
        for text in ["primitive a lsb:x", "primitive b lsb:x", "group g b"] { try additions.add(statement(text)) }
        let before = additions.result?.configuration
        #expect(throws: CommandFailure.self) { try additions.add(statement("group h a missing")) }
        #expect(additions.result?.configuration == before)
        try additions.add(statement("clone c a"))
        #expect(additions.result?.configuration.child("resources")?.children.map(\.id) == ["c", "g"])
    }

    @Test func operationAttributeWithAnUnderscoreIsPassedToTheAgentWithAWarning() throws {
        let cluster = try TestCluster()
        let outcome = try run("configure primitive a Dummy op start start_delay=0s", on: cluster)
        #expect(outcome.status == 0 && outcome.errors.contains("did you mean start-delay?"))
        #expect(try run("configure show a", on: cluster).output.contains("op_params start_delay=0s"))
    }
}
