/// A rule that the arbiter's surroundings must follow, and that a `PairModel` can leave out. The guards inside the
/// arbiter are removed by Tests/simulator/witness-guards.
enum PairRule: String, CaseIterable {
    case compareAndSwap, copyIsMarked, requestsEndWithRecord
    case leaseBeginsAtPreviousToken, duplicateTokensAreIgnored, leaseCoversPings
    case waitIncludesLease, waitIncludesLatePing, waitIncludesDrift, waitBeginsAtStart
    case armedWatchdogMeansResources, stopIsReportedAlone, stopReportNamesItsRing
    case changesNeedWin, openingNeedsSameCIB, openingNeedsPeersDisk, claimNeedsOwnDisk, handoverIsOnDisk
    case settingsAreCompared, claimNeedsSameSettings

    case leftRunningIsNoted, noteOutlastsRestart
    // No code enforces the following. They are the assumptions that docs/how-to/witness.md lists.
    case snapshotIsOld, noCrashAfterLatePing, disagreementIsOnDisk, confirmedNodeStaysOff

    /// A small model that is unsafe without this rule.
    var model: PairModel {
        switch self {
        case .compareAndSwap, .changesNeedWin: PairModel(writes: 1)
        case .copyIsMarked, .snapshotIsOld: PairModel(writes: 1, recordLosses: 1)
        case .leaseBeginsAtPreviousToken, .duplicateTokensAreIgnored, .waitIncludesLease, .waitIncludesLatePing:
            PairModel(hasTime: true, writes: 1)
        case .waitIncludesDrift: PairModel(hasTime: true, writes: 1, slowTicks: 1)
        case .leaseCoversPings: PairModel(hasTime: true, writes: 3)
        case .waitBeginsAtStart, .armedWatchdogMeansResources, .noCrashAfterLatePing:
            PairModel(faults: .crash, hasTime: true, writes: 1, starts: self == .noCrashAfterLatePing ? 0 : 1)
        case .stopIsReportedAlone: PairModel(origin: .split, rings: 1, writes: 1)
        case .stopReportNamesItsRing: PairModel(origin: .split, faults: .delays, rings: 1, writes: 1)
        case .openingNeedsSameCIB: PairModel(origin: .split, rings: 1)
        case .openingNeedsPeersDisk: PairModel(origin: .split, faults: .fullDisk, rings: 1)
        case .claimNeedsOwnDisk: PairModel(faults: [.shutdown, .fullDisk], rings: 1, writes: 1, starts: 1)
        case .handoverIsOnDisk: PairModel(faults: [.shutdown, .slowDisk], writes: 1, starts: 1)
        case .leftRunningIsNoted: PairModel(faults: .leftRunning, writes: 1)
        case .noteOutlastsRestart: PairModel(faults: .leftRunning, writes: 1, starts: 1)
        case .settingsAreCompared: PairModel(faults: [.powerLoss, .defects], rings: 1, writes: 1, starts: 1)
        case .claimNeedsSameSettings: PairModel(faults: [.crash, .defects], writes: 1, starts: 1)
        case .requestsEndWithRecord: PairModel(faults: [.strayRequest, .refresh], recordLosses: 1)
        case .disagreementIsOnDisk:
            PairModel(faults: [.powerLoss, .defects, .slowDisk], rings: 1, writes: 1, starts: 2)
        case .confirmedNodeStaysOff: PairModel(faults: [.powerLoss, .confirmation], writes: 1, starts: 1)
        }
    }

    var modelWithoutRule: PairModel {
        var model = model
        model.removedRule = self
        return model
    }
}
