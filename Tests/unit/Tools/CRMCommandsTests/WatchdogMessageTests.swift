import Foundation
import Testing

/// What the commands say about a cluster that has `watchdog_fencing` but no fence device.
@Suite struct WatchdogMessageTests {
    private let watchdog = "property have-watchdog=true stonith-watchdog-timeout=-1 stonith-enabled=true"

    @Test(arguments: [false, true]) func watchdogFencingSuppressesTheMissingFenceDeviceWarning(hasWatchdog: Bool) throws
    {
        let cluster = try TestCluster([hasWatchdog ? watchdog : "property stonith-enabled=true"])
        let outcome = try run("configure primitive d ocf:pacemaker:Dummy", on: cluster)
        #expect(outcome.errors.contains("no fence device is configured") != hasWatchdog, "\(outcome.errors)")
    }

    @Test func configureLoadOmitsTheMissingFenceDeviceWarningWhenWatchdogFencingIsEnabled() throws {
        try withDirectory { directory in
            let text = "property stonith-watchdog-timeout=-1\nprimitive d ocf:pacemaker:Dummy\n"
            try text.write(toFile: directory + "/new", atomically: true, encoding: .utf8)
            let outcome = try run("configure load replace \(directory)/new", on: TestCluster([watchdog]))
            #expect(outcome.status == 0 && !outcome.errors.contains("no fence device"), "\(outcome.errors)")
        }
    }

    @Test func fencingStatusReportsThatWatchdogsAloneCannotFenceTwoNodeCluster() throws {
        let outcome = try runOnPair("fencing status", on: TestCluster([watchdog]))
        #expect(
            outcome.output.contains("cannot be fenced") && !outcome.output.contains("fenced by"), "\(outcome.output)")
        #expect(outcome.errors.contains("crm fencing setup witness HOST"))
    }

    @Test func clusterInitWithSBDOptionSuggestsSettingUpWitness() throws {
        #expect(try run("cluster init -S", on: TestCluster()).errors.contains("crm fencing setup witness HOST"))
    }
}
