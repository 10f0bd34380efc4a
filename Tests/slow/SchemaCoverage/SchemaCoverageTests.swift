import Basics
import CIB
import Foundation
import Testing
import XMLTree

/// Every configuration item must either take effect or cause a warning when it is loaded.
///
/// This is checked by experiment: each item is added to sample CIBs, and the cluster must then behave differently.
///
/// `LOCKSTEP_LANGUAGE=id-ref,node-health` checks only the items whose description contains one of these words.
@Suite struct SchemaCoverageTests {
    /// What is not there to have an effect.
    private static let remarks: [String: String] = [
        "description": "for people", "id": "what others refer to",
        "crm_feature_set": "written by daemons", "validate-with": "names the language", "epoch": "a version",
        "num_updates": "a version", "admin_epoch": "a version", "cib-last-written": "written by daemons",
        "update-origin": "written by daemons", "update-client": "written by daemons",
        "update-user": "written by daemons",
        "dc-uuid": "written by daemons", "execution-date": "written by daemons", "have-quorum": "written by daemons",
        "no-quorum-panic": "written by daemons", "cib": "the CIB itself",
        "have-watchdog": "written by daemons", "dc-version": "written by daemons",
        "cluster-infrastructure": "written by daemons",
        "last-lrm-refresh": "a time: that it changes has the cluster look again",
    ]

    private static let language: [SchemaItem] = {
        let schema = [SchemaVersion(3, 10), .newest].flatMap { (try? SchemaItem.all(in: $0)) ?? [] }
        let options =
            SchemaItem.all(in: .cluster, set: "cluster_property_set", under: ["crm_config"])
            + SchemaItem.all(
                in: .resourceMeta, set: "meta_attributes", under: ["primitive", "group", "clone", "bundle"])
            + SchemaItem.all(in: .operationMeta, set: "meta_attributes", under: ["op"])
            + SchemaItem.all(in: .alertMeta, set: "meta_attributes", under: ["alert", "recipient"])
            + SchemaItem.all(in: .node, set: "instance_attributes", under: ["node"])
            + SchemaItem.all(in: .fenceDevice, set: "instance_attributes", under: ["primitive"])
        var seen: Set<String> = []
        return (schema + options).filter { item in
            // Bundles of rkt are named as a whole.
            remarks[item.name] == nil && item.place != .attribute(of: "rkt") && seen.insert(item.description).inserted
                && (chosen?.contains { item.description.contains($0) } ?? true)
        }
    }()

    private static let chosen = ProcessInfo.processInfo.environment["LOCKSTEP_LANGUAGE"]?.split(separator: ",")

    @Test(arguments: language) func everySettingInTheSchemaEitherTakesEffectOrCausesWarning(item: SchemaItem) {
        let isSpoken = EffectSearch.isNamed(item) || EffectSearch.isShownElsewhere(item) || EffectSearch.hasEffect(item)
        #expect(isSpoken, "\(item): neither carried out nor named")
    }

    /// Tests the checker itself: an unknown setting has no effect, and a misspelt one is reported.
    @Test func coverageCheckerDoesNotCountUnknownSettingsAsEffective() {
        let invented = SchemaItem(place: .attribute(of: "rsc_order"), name: "invented", words: ["true", "false"])
        #expect(
            !EffectSearch.hasEffect(invented) && !EffectSearch.isNamed(invented)
                && !EffectSearch.isShownElsewhere(invented))
        let misspelt = SchemaItem(
            place: .pair(in: "cluster_property_set", under: ["crm_config"]), name: "stonit-enabled", words: ["true"])
        #expect(!EffectSearch.hasEffect(misspelt) && EffectSearch.isNamed(misspelt))
    }
}
