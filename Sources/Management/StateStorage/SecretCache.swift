package import Agents
package import Linux
internal import Synchronization

/// A write-back cache for the secret resource parameters in a `SecretDirectory`.
///
/// Agents get a new value at once, even while the disk is frozen or full. They also never see a half-written secret,
/// whose value file and digest file do not match yet.
///
/// `stage` never blocks. The other methods access the disk; `flush` must be called from one thread only.
package final class SecretCache: Sendable {
    private struct Staged: Equatable {
        var secret: Secret
        /// Whether the secret was copied from another node. A copy applies only if the disk has no newer secret.
        var isCopy: Bool
    }

    private struct State {
        var staged: [[String]: Staged] = [:]
        /// The number of disk writes that have begun. A reader uses it to detect that a write overlapped its read, and
        /// then reads again.
        var writes = 0
    }

    private let directory: SecretDirectory
    private let state = Mutex(State())

    package init(_ directory: SecretDirectory) { self.directory = directory }

    /// Makes a secret available to agents at once; `flush` writes it to disk later.
    ///
    /// - Parameter isCopy: Whether the secret was copied from another node. A copy does not replace a newer local
    ///   secret.
    package func stage(_ secret: Secret, isCopy: Bool) {
        let key = [secret.resource, secret.parameter]
        state.withLock { state in
            let earlier = state.staged[key]
            if isCopy, let earlier, earlier.secret.changed >= secret.changed { return }
            state.staged[key] = Staged(secret: secret, isCopy: isCopy && (earlier?.isCopy ?? true))
        }
    }

    /// Writes a parameter's new secret to disk, if `stage` has cached one.
    ///
    /// - Throws: `SystemCallFailure`. The secret then stays in the cache.
    package func flush(_ parameter: String, ofResource resource: String) throws(SystemCallFailure) {
        let key = [resource, parameter]
        guard var staged = state.withLock({ $0.staged[key] }) else { return }
        if !staged.isCopy || !directory.supersedes(staged.secret) {
            // From here on readers must not consult the files.
            state.withLock { state in
                state.staged[key]?.isCopy = false
                state.writes += 1
            }
            staged.isCopy = false
            try directory.store(staged.secret, isCopy: false)
        }
        state.withLock { state in if state.staged[key] == staged { state.staged[key] = nil } }
    }

    /// Returns a secret's value, or `nil` if there is none or the stored value does not match its digest.
    package func value(of parameter: String, ofResource resource: String) -> String? {
        while true {
            let (staged, writes) = state.withLock { ($0.staged[[resource, parameter]], $0.writes) }
            if let staged, !staged.isCopy { return staged.secret.value }
            let value =
                if let staged, !directory.supersedes(staged.secret) { staged.secret.value } else {
                    directory.value(of: parameter, ofResource: resource)
                }
            if state.withLock({ $0.writes }) == writes { return value }
        }
    }

    /// Returns the current state of all secrets. Deleted secrets are included, with a `nil` value.
    package func all() -> [Secret] {
        let staged = state.withLock { $0.staged }.filter { !$1.isCopy || !directory.supersedes($1.secret) }
        return directory.all().filter { staged[[$0.resource, $0.parameter]] == nil } + staged.values.map(\.secret)
    }
}
