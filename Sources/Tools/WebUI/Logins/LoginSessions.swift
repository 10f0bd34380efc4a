/// A user whose password was accepted.
package struct WebLogin: Sendable, Hashable {
    /// The canonical user name.
    package var user: String
    /// The address that the user logged in from.
    package var origin: String
    /// A digest of the account's password hash at login. It changes when the account is locked or its password is
    /// changed.
    package var passwordStamp: String

    package init(user: String, origin: String = "", passwordStamp: String = "") {
        self.user = user
        self.origin = origin
        self.passwordStamp = passwordStamp
    }
}

/// The active login sessions, keyed by the secret in the browser's cookie. Times are in seconds on a monotonic clock.
package struct LoginSessions: Sendable {
    private struct Login: Sendable {
        var user: WebLogin
        var begin: Int64
        var lastUse: Int64
    }

    /// The idle timeout and the maximum lifetime of a session.
    static let (idleLimit, limit): (Int64, Int64) = (3600, 12 * 3600)
    private static let countLimit = 1000

    private var logins: [String: Login] = [:]

    package init() {}

    package mutating func open(_ secret: String, user: WebLogin, at now: Int64) {
        logins = logins.filter { Self.isValid($0.value, at: now) }
        // Only authenticated users reach this point, but one of them could log in repeatedly.
        if logins.count >= Self.countLimit, let oldest = logins.min(by: { $0.value.lastUse < $1.value.lastUse }) {
            logins[oldest.key] = nil
        }
        logins[secret] = Login(user: user, begin: now, lastUse: now)
    }

    /// Returns the login for a secret and resets its idle timeout. Returns `nil` if the session is unknown or has
    /// expired.
    package mutating func user(_ secret: String, at now: Int64) -> WebLogin? {
        guard var login = logins[secret], Self.isValid(login, at: now) else {
            logins[secret] = nil
            return nil
        }
        login.lastUse = now
        logins[secret] = login
        return login.user
    }

    package mutating func close(_ secret: String) { logins[secret] = nil }

    private static func isValid(_ login: Login, at now: Int64) -> Bool {
        now - login.lastUse <= idleLimit && now - login.begin <= limit
    }
}
