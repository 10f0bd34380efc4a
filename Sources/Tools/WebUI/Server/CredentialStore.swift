internal import Synchronization
package import TLSSessions

/// The certificates that have replaced the one with which a server started. libmicrohttpd cannot change its own.
package final class CredentialStore: Sendable {
    /// Earlier ones are kept, because open connections refer to them. Each takes a few kilobytes.
    private let all = Mutex<[ServerCredentials]>([])

    package init() {}

    /// Has all new connections use these credentials.
    package func use(_ credentials: ServerCredentials) { all.withLock { $0.append(credentials) } }

    func apply(to session: OpaquePointer) { all.withLock { $0.last }?.apply(to: session) }
}
