/// A user whose password was accepted.
package struct WebLogin: Sendable, Hashable {
    /// As the machine spells it.
    package var user: String
    /// The address that the user logged in from.
    package var origin: String
    /// Identifies the password that the account had then: it changes when the account is locked or gets another.
    package var passwordStamp: String

    package init(user: String, origin: String = "", passwordStamp: String = "") {
        self.user = user
        self.origin = origin
        self.passwordStamp = passwordStamp
    }
}

/// Who is logged in, by a secret that only the user's browser has. Times are in seconds of a clock that never goes back.
package struct LoginSessions: Sendable {
    private struct Login: Sendable {
        var user: WebLogin
        var begin: Int64
        var lastUse: Int64
    }

    /// A login ends after so long without use, and after so long in any case.
    static let (idleLimit, limit): (Int64, Int64) = (3600, 12 * 3600)
    private static let countLimit = 1000

    private var logins: [String: Login] = [:]

    package init() {}

    package mutating func open(_ secret: String, user: WebLogin, at now: Int64) {
        logins = logins.filter { Self.isValid($0.value, at: now) }
        // Only people with a password get here, but one of them may run a loop.
        if logins.count >= Self.countLimit, let oldest = logins.min(by: { $0.value.lastUse < $1.value.lastUse }) {
            logins[oldest.key] = nil
        }
        logins[secret] = Login(user: user, begin: now, lastUse: now)
    }

    /// The user with this secret, which counts as use; `nil` when there is none, or none any more.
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
