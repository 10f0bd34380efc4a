/// The version of a CIB, which determines which of two copies is newer.
///
/// An administrator increments `admin_epoch` to make one copy win. A configuration change increments `epoch` and resets
/// `num_updates`. A status change increments `num_updates`.
///
/// - Source: Pacemaker Explained, "CIB Properties".
package struct CIBVersion: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var adminEpoch: UInt32
    package var epoch: UInt32
    package var updates: UInt32

    package init(adminEpoch: UInt32, epoch: UInt32, updates: UInt32) {
        self.adminEpoch = adminEpoch
        self.epoch = epoch
        self.updates = updates
    }

    /// The version of a CIB that has never been changed. It is older than all others.
    package static let initial = CIBVersion(adminEpoch: 0, epoch: 0, updates: 0)

    package static func < (left: CIBVersion, right: CIBVersion) -> Bool {
        (left.adminEpoch, left.epoch, left.updates) < (right.adminEpoch, right.epoch, right.updates)
    }

    /// Whether two versions differ at most in `num_updates`.
    package func sameConfiguration(as other: CIBVersion) -> Bool {
        adminEpoch == other.adminEpoch && epoch == other.epoch
    }

    /// The version after a configuration change. If `epoch` would overflow, `admin_epoch` is incremented instead, so
    /// the result is always newer unless both are at their maximum.
    package var afterConfigurationChange: CIBVersion {
        if epoch < .max { return CIBVersion(adminEpoch: adminEpoch, epoch: epoch + 1, updates: 0) }
        if adminEpoch < .max { return CIBVersion(adminEpoch: adminEpoch + 1, epoch: 0, updates: 0) }
        return self
    }

    /// The version after a status change: `num_updates` is incremented. If that would overflow, `epoch` is incremented
    /// as for a configuration change.
    package var afterStatusChange: CIBVersion {
        if updates < .max { return CIBVersion(adminEpoch: adminEpoch, epoch: epoch, updates: updates + 1) }
        return afterConfigurationChange
    }

    /// The version as Pacemaker prints it: `admin_epoch.epoch.num_updates`.
    package var description: String { "\(adminEpoch).\(epoch).\(updates)" }

    /// Parses `admin_epoch.epoch.num_updates`. Returns `nil` for any other text.
    package init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false).map { UInt32($0) }
        guard parts.count == 3, let adminEpoch = parts[0], let epoch = parts[1], let updates = parts[2] else {
            return nil
        }
        self.init(adminEpoch: adminEpoch, epoch: epoch, updates: updates)
    }
}
