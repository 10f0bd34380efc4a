import APIMessages
import CIB
import Foundation
import Testing
import ToolSupport
import XMLTree

/// Commands that set and remove secret parameters, whose values are stored outside the CIB.
@Suite struct SecretCommandTests {
    private func cluster(_ parameters: String) throws -> TestCluster {
        try TestCluster(["primitive web ocf:heartbeat:Dummy params \(parameters)"])
    }

    private func value(_ name: String, _ cluster: TestCluster) -> String? {
        cluster.stored.configuration.firstDescendant(id: "web-instance_attributes-\(name)")?["value"]
    }

    @Test(arguments: [
        "resource secret web delete port", "cibsecret delete web port", "resource secret web delete other",
    ])
    func deleteRejectsParameterThatIsNotSecret(_ line: String) throws {
        let cluster = try cluster("port=8077")
        let outcome = try run(line, on: cluster)
        #expect(outcome.status == ExitCode.configuration.rawValue)
        #expect(outcome.errors.contains("of web is not set as a secret"), "\(outcome.errors)")
        #expect(value("port", cluster) == "8077" && cluster.calls.isEmpty)
    }

    @Test func deleteRemovesTheSecretAndItsCIBPlaceholder() throws {
        let cluster = try cluster("password=lrm:// port=8077")
        #expect(try run("resource secret web delete password", on: cluster).status == 0)
        #expect(value("password", cluster) == nil && value("port", cluster) == "8077")
        #expect(cluster.calls == ["secret password of web: none"])
    }

    @Test func urlOfAWebhookIsStoredAsASecretAndNeverListed() throws {
        let cluster = try TestCluster(["alert old lockstep:notify to https://old.example.com/herring"])
        #expect(try run("notify add https://new.example.com/mackerel", on: cluster).status == 0)
        #expect(cluster.calls == ["secret url of webhook: https://new.example.com/mackerel"])
        #expect(!cluster.stored.configuration.compact().contains("mackerel"))
        #expect(try run("notify list", on: cluster).output == "old: old.example.com\nwebhook: a secret URL\n")
    }

    @Test(arguments: ["configure save", "configure export"])
    func fileWithAPasswordIsNotLeftToOtherUsers(_ command: String) throws {
        try withDirectory { directory in
            let (files, path) = (FileManager.default, directory + "/saved")
            #expect(files.createFile(atPath: path, contents: nil, attributes: [.posixPermissions: 0o664]))
            for (parameters, mode) in [("port=8077", 0o664), ("passwd=swordfish", 0o660)] {
                let outcome = try run("\(command) \(path)", on: try cluster(parameters))
                let actual = try files.attributesOfItem(atPath: path)[.posixPermissions] as? Int
                #expect(outcome.status == 0 && actual == mode)
            }
        }
    }

    @Test func statusSaysThatTheClusterHasNoKeyUntilThatIsAccepted() throws {
        var activity = NodeStatus(node: "n1", members: ["n1", "n2"])
        activity.lacksKey = true
        for risk in ["power-loss", "no-key"] {
            let cluster = try TestCluster(["property stonith-enabled=false acknowledged-risks=\(risk)"])
            cluster.activities = [activity]
            #expect(try run("status", on: cluster).output.contains("The cluster has no key") == (risk != "no-key"))
        }
    }

    @Test func renamingResourceInTheTextWarnsThatItsSecretIsMissing() throws {
        let cluster = try cluster("password=lrm:// port=8077")
        #expect(try !run("--force configure filter 'sed s/8077/8078/'", on: cluster).errors.contains("secret"))
        let outcome = try run("--force configure filter 'sed s/web/site/'", on: cluster)
        #expect(outcome.status == 0 && outcome.errors.contains("cibsecret -C set site password"), "\(outcome)")
    }

    @Test func deletingLeftoverSecretKeepsThePlainTextValueInTheCIB() throws {
        let cluster = try cluster("port=8077")
        try withDirectory { root in
            let directory = root + "/var/lib/pacemaker/lrm/secrets/web"
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            try "8077\n".write(toFile: directory + "/port", atomically: true, encoding: .utf8)
            try "b943325cc7b7422d2871b345bf9b067f\n".write(
                toFile: directory + "/port.sign", atomically: true, encoding: .utf8)
            let outcome = try run(
                "resource secret web delete port", on: cluster, environment: ["LOCKSTEP_ROOT": root])
            #expect(outcome.status == 0, "\(outcome.errors)")
        }
        #expect(value("port", cluster) == "8077" && cluster.calls == ["secret port of web: none"])
    }

    @Test func secretSetReadsTheValueFromInputWhenNoneIsGiven() throws {
        let cluster = try cluster("port=8077")
        var prompts: [String] = []
        let outcome = try run("resource secret web set user", on: cluster) {
            prompts.append($0)
            return "tuna"
        }
        #expect(outcome.status == 0 && prompts == ["Secret: "], "\(outcome.errors)")
        #expect(cluster.calls == ["secret user of web: tuna"] && value("user", cluster) == "lrm://")
        // From a pipe it just comes.
        #expect(try run("resource secret web set user", on: cluster, input: ["cod"]).status == 0)
        #expect(cluster.calls.last == "secret user of web: cod")
    }

    @Test func secretSetRefusesToOverwritePlainTextParameter() throws {
        let cluster = try cluster("password=old")
        let refused = try run("resource secret web set password new", on: cluster)
        #expect(refused.status == ExitCode.configuration.rawValue && cluster.calls.isEmpty)
        let advised = "crm resource secret web stash password"
        #expect(refused.errors.contains(advised), "\(refused.errors)")
        let stashed = try run(String(advised.dropFirst(4)), on: cluster)
        #expect(stashed.status == 0 && stashed.errors.contains("remains in earlier copies"))
        #expect(try run("resource secret web set password new", on: cluster).status == 0)
        #expect(cluster.calls == ["secret password of web: old", "secret password of web: new"])
        #expect(value("password", cluster) == "lrm://")
    }
}
