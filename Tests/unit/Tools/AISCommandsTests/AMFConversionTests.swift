import AISServices
import Basics
import Testing

@testable import AISCommands

struct AMFConversionTests {
    /// Returns an amf.conf with one service group. A semicolon stands for a line break.
    private func file(
        units: Int = 2, instances: Int = 1, group: String = "saAmfSGRedundancyModel=2n", component: String = "",
        instance: String = ""
    ) -> String {
        let nodes = (1...units).map { "safAmfNode=N\($0) {;saAmfNodeClmNode=n\($0);}" }
        let members = (1...units).map {
            "safSu=U\($0) {;saAmfSUHostedByNode=N\($0);safComp=C {;saAmfCompInstantiateCmd=run;saAmfCompCsTypes {;T;};\(component);};}"
        }
        let work = (1...instances).map {
            "safSi=I\($0) {;\(instance);safCsi=X {;saAmfCSTypeName=T;safCSIAttr=a {;1;\"2\";};};}"
        }
        let lines =
            ["safAmfCluster=K {"] + nodes + ["safApp=A {;clccli_path=/opt;safSg=G {", group] + members + ["}"] + work
            + ["};}"]
        return lines.joined(separator: ";").replacing(";", with: "\n")
    }

    private func groups(_ text: String) throws -> ServiceGroup {
        let cluster = try Entry.parse(text).objects("safAmfCluster")[0]
        let application = try cluster.objects("safApp")[0]
        let nodes = try Dictionary(
            uniqueKeysWithValues: cluster.objects("safAmfNode").map { ($0.value, try AMFNode($0)) })
        let instances = try application.objects("safSi").map { try ServiceInstance($0, in: application, groups: ["G"]) }
        return try ServiceGroup(application.objects("safSg")[0], in: application, instances: instances, nodes: nodes)
    }

    @Test func serviceGroupWith2NRedundancyIsConvertedToPromotableClone() throws {
        let conversion = try AMFConversion(file(units: 3, instances: 2))
        #expect(conversion.warnings.isEmpty)
        #expect(conversion.nodes == ["n1", "n2", "n3"])
        for line in [
            "clone amf-A-G-C-clone amf-A-G-C meta clone-max=3 interleave=true",
            "clone amf-A-G-clone amf-A-G meta promotable=true clone-max=2 interleave=true",
            "location amf-A-G-rank-2 amf-A-G-clone rule $role=Promoted 998: #uname eq n2",
            "colocation amf-A-G-with-C inf: amf-A-G-clone amf-A-G-C-clone",
            "order amf-A-G-after-C Optional: amf-A-G-C-clone amf-A-G-clone",
        ] { #expect(conversion.text.contains(line + "\n")) }
    }

    @Test func serviceGroupWithNPlusMRedundancyIsConvertedToOneClonePerActiveUnit() throws {
        let text = file(units: 3, instances: 3, group: "saAmfSGRedundancyModel=nplusm;saAmfSGNumPrefActiveSUs=2")
        let workloads = try groups(text).workloads
        #expect(workloads.map { $0.map(\.rank) } == [[1, 3, 2], [3, 1, 2]])
        #expect(workloads.map { $0[0].csis.count } == [2, 1])
        #expect(try AMFConversion(text).text.contains("-inf: amf-A-G-2-clone:Promoted amf-A-G-1-clone:Promoted"))
    }

    @Test func conversionDetectsThatCSIOfExistingResourceWouldBeReassigned() throws {
        let csis = try #require(groups(file(instances: 2)).workloads[0][0].values["csis"])
        let spread = file(instances: 2, group: "saAmfSGRedundancyModel=nplusm;saAmfSGNumPrefActiveSUs=2")
        #expect(try AMFConversion(spread).takesOver(csis: csis, from: "amf-A-G"))
        #expect(try !AMFConversion(file(instances: 1)).takesOver(csis: csis, from: "amf-A-G"))
    }

    @Test func amfSettingsRoundTripThroughResourceAgentParameters() throws {
        let settings = """
            saAmfCompCmdEnv {;V=it's $HOME;};saAmfCompInstantiateCmdArgv=-x *;saAmfCompCleanupCmd=/bin/true;\
            saAmfCompDefaultCallbackTimeOut=700;saAmfCompCSIRmvCallbackTimeout=5;saAmfCompDisableRestart=true;\
            saAmfCompCapability=1_active;safHealthcheckKey=k {;saAmfHealthcheckPeriod=100;}
            """
        let limits = "saAmfSGRedundancyModel=2n;saAmfSGSuRestartMax=3;saAmfSGSuRestartProb=9"
        let group = try groups(file(group: limits, component: settings))
        let parameters = group.units[1].components[0].parameters
        #expect(parameters.instantiate == #"V='it'\''s $HOME' exec /opt/run -x '*'"#)
        #expect(parameters.definition.unit == AISName("safSu=U2,safSg=G,safApp=A"))
        #expect(parameters.definition.recovery == .componentFailover)
        #expect(parameters.values["health_checks"] == "k/100/700")
        #expect(parameters.values["unit_restarts"] == "3/9")
        #expect(try ComponentParameters(parameters.values) == parameters)
        let workload = group.workloads[0][1]
        #expect(workload.csis[0].attributes.map(\.value) == ["1", "\"2\""])
        #expect(try Workload(resource: workload.resource, workload.values) == workload)
    }

    @Test func settingWithoutEffectIsReportedOnce() throws {
        let warnings = try AMFConversion(file(component: "saAmfCompTerminateCmd=x")).warnings.map(\.description)
        #expect(
            warnings == [
                "line 19: saAmfCompTerminateCmd has no effect: components are stopped by their terminate callback"
            ])
    }

    @Test(arguments: [
        ("=2n", "=nway", "line 11: saAmfSGRedundancyModel=nway is not supported; use one of: 2n, nplusm"),
        ("=2n", "=2n\nsaAmfSGTypo=1", "line 12: saAmfSGTypo=1 is unknown"),
        ("=2n", "=2n\nsaAmfSGRedundancyModel=2n", "repeats the setting on line 11"),
        ("=2n", "=2n\nsaAmfSGCompRestartMax=2", "must set both saAmfSGCompRestartMax and saAmfSGCompRestartProb"),
        ("=2n", "=2n\nsaAmfSGMaxActiveSIsperSUs=0", "but saAmfSGMaxActiveSIsperSUs is 0"),
        ("=2n", "=2n\nsaAmfSGNumPrefActiveSUs=0", "must be a whole number from 1"),
        ("=2n", "=2n\nstray", "line 12: expected KEY = VALUE"),
        ("=2n", "=2n\nblock {", "line 1: safAmfCluster=K has no closing }"),
        ("ByNode=N2", "ByNode=N1", "safSu=U2 is on the same node as safSu=U1"),
        ("ByNode=N2", "ByNode=N9", "does not name a safAmfNode"),
        ("N2\nsafComp=C", "N2\nsafComp=D", "must have the same components"),
        ("safSu=U2", "safSu=U1", "is defined twice"),
        ("safApp=A", "safApp=A B", "needs a name that consists of"),
        ("safComp=C", "safComp=clone", "needs the ID amf-A-G-clone, which is taken"),
        ("clccli_path=/opt", "", "must be an absolute path"),
        ("TypeName=T", "TypeName=Z", "has the type Z, which no component"),
        ("safSi=I1 {", "safSi=I1 {\nsafDepend=I2 {\n}", "add an order constraint"),
    ])
    func invalidAmfConfIsRejectedWithSpecificMessage(old: String, new: String, message: String) {
        let problem = #expect(throws: AMFProblem.self) { try AMFConversion(file().replacing(old, with: new)) }
        #expect(problem?.description.contains(message) == true, "\(problem?.description ?? "")")
    }

    @Test func deletingOrRepeatingAnyLineDoesNotCrashTheConverter() {
        let lines = file(units: 3, instances: 2, group: "saAmfSGRedundancyModel=nplusm;saAmfSGNumPrefActiveSUs=9")
            .split(separator: "\n")
        for index in lines.indices {
            _ = try? AMFConversion((lines[..<index] + lines[(index + 1)...]).joined(separator: "\n"))
            _ = try? AMFConversion((lines[...index] + lines[index...]).joined(separator: "\n"))
        }
    }
}
