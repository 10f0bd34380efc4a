import CIB
import Foundation
import Testing
import ToolSupport
import XMLTree

/// Changes to a shadow CIB and to a CIB in a file.
@Suite struct ShadowCIBTests {
    private let option = #"name="no-quorum-policy""#

    private func text(_ document: CIBDocument) -> String { document.root.compact() }

    @Test func shadowChangesReachTheClusterOnlyOnCommit() throws {
        try withDirectory { directory in
            let cluster = try TestCluster(["primitive a ocf:heartbeat:Dummy"])
            let environment = ["CIB_shadow_dir": directory, "CIB_shadow": "draft"]
            // There is no such copy yet: an error, and not the cluster.
            for line in [
                "crm_attribute -n no-quorum-policy -v freeze", "cibadmin -Q", "crm_resource -l", "crm_mon -1",
                "configure property no-quorum-policy=freeze", "resource stop a", "crm_shadow -p", "crm_shadow -d",
            ] {
                let outcome = try run(line, on: cluster, environment: environment)
                #expect(outcome.status == ExitCode.noSuchObject.rawValue, "\(line): \(outcome.errors)")
            }
            #expect(cluster.changes.isEmpty)

            #expect(try run("crm_shadow --batch --create draft", on: cluster, environment: environment).status == 0)
            for line in [
                "crm_attribute -n no-quorum-policy -v freeze", "resource stop a",
                "cibadmin -M -o resources -X '<primitive id=\"a\" description=\"x\"/>'",
                "crm_attribute -n load -v 1 -l reboot -N n1",
            ] {
                let outcome = try run(line, on: cluster, environment: environment)
                #expect(outcome.status == 0, "\(line): \(outcome.errors)")
            }
            #expect(cluster.changes.isEmpty && cluster.calls.isEmpty)
            #expect(
                try run("crm_attribute -G -n load -l reboot -N n1 -q", on: cluster, environment: environment).output
                    == "1\n")
            let difference = try run("crm_shadow -d", on: cluster, environment: environment)
            #expect(difference.status == 1 && difference.output.contains(option))

            #expect(
                try run("crm_shadow -b -C draft", on: cluster, environment: environment).status
                    == ExitCode.usage.rawValue)
            #expect(try run("crm_shadow -b -C draft -f", on: cluster, environment: environment).status == 0)
            #expect(text(cluster.stored).contains(option))
            #expect(cluster.stored.configuration.firstDescendant(id: "a")?["description"] == "x")
            #expect(!text(cluster.stored).contains("status-1-load"), "only the configuration is committed")
            #expect(try run("crm_shadow -b -D draft -f", on: cluster, environment: environment).status == 0)
            #expect(try FileManager.default.contentsOfDirectory(atPath: directory) == [])
        }
    }

    /// The way in which crmsh and pcs change a configuration.
    @Test func crmDiffProducesPatchThatCrmDiffAndCibadminCanApply() throws {
        try withDirectory { directory in
            let cluster = try TestCluster(["primitive a ocf:heartbeat:Dummy"])
            let (old, new) = (directory + "/old", directory + "/new")
            try cluster.stored.root.formatted().write(toFile: old, atomically: true, encoding: .utf8)
            var edited = cluster.stored
            try edited.apply(
                CIBChange(
                    [.modify(XMLElement("primitive", ["id": "a", "description": "x"]))],
                    origin: CIBOrigin(node: "", client: "", user: "", seconds: 0)))
            try edited.root.formatted().write(toFile: new, atomically: true, encoding: .utf8)
            #expect(try run("crm_diff -o \(old) -n \(old)", on: cluster).status == 0)
            let patch = try run("crm_diff --no-version --original \(old) --new \(new)", on: cluster)
            #expect(patch.status == 1 && !patch.output.contains("<version>"), "\(patch.errors)")
            try patch.output.write(toFile: directory + "/patch", atomically: true, encoding: .utf8)
            let result = try run("crm_diff -o \(old) -p \(directory)/patch", on: cluster)
            #expect(result.output.contains("description=\"x\""), "\(result.errors)")
            // No cluster was changed, and the CIB records no change.
            #expect(!result.output.contains("update-client=\"crm_diff\""))
            #expect(try run("cibadmin -P -x \(directory)/patch", on: cluster).status == 0)
            #expect(cluster.stored.configuration.firstDescendant(id: "a")?["description"] == "x")
        }
    }

    /// The regression tests of crmsh compare so.
    @Test(arguments: [("", 0), (" crm_feature_set='3.16.1'", 1)])
    func crmDiffIgnoresElementOrderUnlessTheCIBHasFeatureSet(_ features: String, _ status: Int32) throws {
        func document(_ resources: String) -> String {
            "<cib\(features)><configuration><crm_config/><nodes/><resources>\(resources)</resources><constraints/></configuration></cib>"
        }
        let (a, b) = ("<group id='a'/>", "<group id='b'/>")
        try withDirectory { directory in
            for (name, text) in [("old", a + b), ("turned", b + a), ("other", b + a + "<group id='c'/>")] {
                try document(text).write(toFile: "\(directory)/\(name)", atomically: true, encoding: .utf8)
            }
            let cluster = try TestCluster()
            #expect(try run("crm_diff -o \(directory)/old -n \(directory)/turned", on: cluster).status == status)
            #expect(try run("crm_diff -o \(directory)/old -n \(directory)/other", on: cluster).status == 1)
        }
    }

    @Test func crmShadowOutputAndExitCodesMatchPacemaker() throws {
        try withDirectory { directory in
            let cluster = try TestCluster()
            let environment = ["CIB_shadow_dir": directory]
            func shadow(_ words: String, using name: String? = nil) throws -> Outcome {
                try run(
                    "crm_shadow " + words, on: cluster,
                    environment: environment.merging(name.map { ["CIB_shadow": $0] } ?? [:]) { $1 })
            }
            #expect(try shadow("-w").status == 105)
            #expect(try shadow("").status == 64)
            #expect(try shadow("-r a -b").status == 105)
            let created = try shadow("-c a -b")
            #expect(created.status == 0 && created.output.contains("\n  CIB_shadow=a ; export CIB_shadow\n"))
            #expect(try shadow("-c a -b").status == 73)
            #expect(try shadow("-c a -b -f").status == 0)
            #expect(try shadow("-w", using: "a").output == "a\n")
            #expect(try shadow("-F", using: "a").output == "\(directory)/shadow.a\n")
            #expect(try shadow("-d", using: "a").status == 0)
            #expect(try shadow("-e b -b -v pacemaker-3.0").status == 0)
            #expect(try shadow("-p", using: "b").output.contains(#"validate-with="pacemaker-3.0""#))
            #expect(try shadow("-r b -b", using: "a").status == 64)
            #expect(try shadow("-c ../x -b").status == 64)
        }
    }

    @Test func shellEditsTheShadowCIBUntilSwitchedBackToLive() throws {
        try withDirectory { directory in
            let cluster = try TestCluster()
            let lines = [
                "cib new draft", "configure primitive b ocf:heartbeat:Dummy", "cib list", "cib diff", "cib commit",
                "cib use live", "resource stop b", "cib delete draft", "cib list", "quit",
            ]
            let outcome = try run("", on: cluster, input: lines, environment: ["CIB_shadow_dir": directory])
            #expect(outcome.status == 0, "\(outcome.errors)")
            #expect(
                outcome.output.contains("draft\n")
                    && outcome.output.contains(#"++ /cib/configuration/resources:  <primitive id="b""#))
            #expect(cluster.changes.count == 2, "the commit, and what followed it")
            #expect(cluster.stored.configuration.firstDescendant(id: "b") != nil)
        }
    }

    @Test func fencingOnShadowCIBFailsBeforeAskingForConfirmation() throws {
        try withDirectory { directory in
            let cluster = try TestCluster()
            let lines = [
                "cib new draft empty", "cib new draft force", "node fence n2", "node clearstate n2", "stop-node",
            ]
            let outcome = try run(
                "", on: cluster, input: lines, isTerminal: true, environment: ["CIB_shadow_dir": directory])
            #expect(outcome.errors.contains("draft with an empty configuration"), "\(outcome.errors)")
            #expect(outcome.errors.contains("fencing requires a running cluster"), "\(outcome.errors)")
            #expect(!outcome.output.contains("Continue?") && cluster.calls.isEmpty)
        }
    }

    /// Also outside the interactive shell, where each line is a program of its own.
    @Test func shadowCommitKeepsConcurrentChangesToTheLiveCIB() throws {
        try withDirectory { directory in
            let cluster = try TestCluster(["primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy"])
            func crm(_ line: String) throws -> Outcome {
                try run(line, on: cluster, environment: ["CIB_shadow_dir": directory])
            }
            #expect(try crm("cib new draft").errors.contains("CIB_shadow=draft"))
            #expect(try crm("cib diff").errors.contains("draft"))
            #expect(try crm("-c draft resource param a set state /x").status == 0)
            #expect(try crm("resource stop b").status == 0)
            let difference = try crm("cib diff draft")
            #expect(difference.output.contains("state") && !difference.output.contains("Stopped"), "\(difference)")
            let committed = try crm("cib commit draft")
            #expect(committed.status == 0 && committed.errors.contains("those changes are kept"), "\(committed.errors)")
            #expect(try crm("resource param a show state").output == "/x\n")
            #expect(try crm("resource meta b show target-role").output == "Stopped\n")
            #expect(try crm("cib diff draft").output.isEmpty)

            #expect(try crm("-c draft resource param a set state /y").status == 0)
            #expect(try crm("resource param a set state /z").status == 0)
            let refused = try crm("cib commit draft")
            #expect(
                refused.status == ExitCode.outdated.rawValue && refused.errors.contains("state of a was changed"))
            #expect(refused.errors.contains("crm cib commit draft --force"), "\(refused.errors)")
            #expect(try crm("resource param a show state").output == "/z\n")
            #expect(try crm("cib commit draft force").status == 0)
            #expect(try crm("resource param a show state").output == "/y\n")
            #expect(try crm("cib reset draft").status == 0)
            #expect(try crm("cib delete draft").status == 0)
            #expect(try FileManager.default.contentsOfDirectory(atPath: directory) == [])
        }
    }

    /// As pcs does it: the file is opened before the program runs, and read from the same descriptor afterwards.
    @Test func cibFileIsRewrittenInPlaceAndKeepsItsPermissions() throws {
        try withDirectory { directory in
            let path = directory + "/cib.xml"
            let cluster = try TestCluster(["primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy"])
            try cluster.stored.root.formatted().write(toFile: path, atomically: true, encoding: .utf8)
            try FileManager.default.setAttributes([.posixPermissions: 0o604], ofItemAtPath: path)
            let open = try #require(FileHandle(forReadingAtPath: path))
            #expect(try run("--file \(path) configure delete a", on: cluster).status == 0)
            let content = String(decoding: try open.readToEnd() ?? Data(), as: UTF8.self)
            #expect(!content.contains(#"id="a""#) && content.hasSuffix("</cib>\n"))
            #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o604)
        }
    }
}
