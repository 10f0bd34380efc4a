import Agents
import Testing

@Suite struct MountLedgerTests {
    private let below = MountLedger.Entry(id: "20", directory: "/srv/my data", source: "/dev/sda2")
    private let own = MountLedger.Entry(id: "41", directory: "/srv/my data", source: "/dev/sdb1")

    @Test(arguments: [false, true]) func startOwnsOnlyWhatItHasMountedEvenIfItFails(isRunning: Bool) {
        var ledger = MountLedger()
        ledger.note("data", present: [below, own], before: [below], isRunning: isRunning)
        ledger = MountLedger(text: ledger.text)
        #expect(ledger.leftovers(of: "data", in: [below, own]) == [own])
        #expect(ledger.leftovers(of: "data", in: [below]).isEmpty && ledger == MountLedger())
    }

    @Test(arguments: [false, true]) func monitorAdoptsTheVisibleMountOnlyIfItSucceeds(isRunning: Bool) {
        var ledger = MountLedger()
        ledger.note("data", present: [below, own], before: nil, isRunning: isRunning)
        #expect(ledger.leftovers(of: "data", in: [below, own]) == (isRunning ? [own] : []))
    }

    @Test func stockAgentIsRetriedOnlyWhereItsStopIsVerified() {
        func isRetried(_ type: String, isRemote: Bool = false, leftovers: String? = nil) -> Bool {
            KnownAgent(AgentReference(.ocf, provider: "heartbeat", type))
                .isRetried(onRemoteNode: isRemote, leftovers: leftovers)
        }
        #expect(isRetried("Filesystem") && isRetried("nginx") && isRetried("IPaddr2", leftovers: "keep"))
        #expect(
            !isRetried("podman") && !isRetried("Filesystem", isRemote: true) && !isRetried("nginx", leftovers: "keep"))
    }
}
