internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Linux
internal import WitnessAccess
internal import WitnessProtocol

/// The two threads of a node that has a witness: one for the watchdog, and one that talks to the witness.
///
/// They start when a witness is first used, which can be at a reload. They are never joined, because a file server that
/// has stopped responding must not delay the daemon's exit.
struct WitnessThreads {
    private struct Exchange: Sendable {
        var number: UInt64
        var request: WitnessRequest
        var settings: WitnessSettings
    }

    private let directory: NodeDirectory
    private let watchdog: Mailbox<WatchdogRequest>
    private let exchanges: Mailbox<Exchange>
    private let threads: [EventLoopThread]

    init(directory: NodeDirectory, log: Log, messaging: Mailbox<MessagingDriver.Message>) throws {
        self.directory = directory
        let (pinger, talker) = (try LoopWorker<WatchdogRequest>(), try LoopWorker<Exchange>())
        (watchdog, exchanges) = (pinger.mailbox, talker.mailbox)
        let device = WatchdogDevice(marker: directory.armedWatchdogMarker, log: log) { messaging.post(.watchdog($0)) }
        pinger.setReceiver { device.receive($0) }
        var client: WitnessClient?
        talker.setReceiver { exchange in
            if client?.settings != exchange.settings {
                client = WitnessClient(exchange.settings, keyFile: directory.witnessKey)
            }
            do throws(WitnessFailure) {
                messaging.post(.witness(.replied(exchange.number, try client?.exchange(exchange.request))))
            } catch { messaging.post(.witness(.failed(exchange.number, reason: error.description))) }
        }
        threads = [try LoopWorker.start(pinger, name: "watchdog"), try LoopWorker.start(talker, name: "witness")]
    }

    func send(_ request: WatchdogRequest) {
        guard case .open(let path, let timeout) = request else { return watchdog.post(request) }
        watchdog.post(.open(path: directory.witnessWatchdog(path), timeout: timeout))
    }

    func exchange(_ number: UInt64, _ request: WitnessRequest, with settings: WitnessSettings) {
        exchanges.post(Exchange(number: number, request: request, settings: settings))
    }
}

extension WitnessStart {
    init(_ settings: ClusterSettings, localNode: NodeID, _ stored: RingStateStore.Stored) {
        self.init()
        configuration = WitnessConfiguration(settings, localNode: localNode)
        memory = stored.witness
        machine = stored.machine
        author = .random(in: .min ... .max)
        wasLeftArmed = stored.isWatchdogArmed
    }
}
