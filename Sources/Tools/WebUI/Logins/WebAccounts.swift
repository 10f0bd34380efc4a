internal import CommandSession
internal import Linux
internal import ToolSupport
internal import XMLTree

/// Decides which accounts may use the web UI, and logs each decision. It runs in the privileged helper, and its methods
/// block.
struct WebAccounts {
    /// The minimum duration of a refusal, so that timing does not reveal the reason. It exceeds PAM's usual delay after
    /// a wrong password.
    private static let refusalTime = Duration.milliseconds(3200)

    let session: Session
    private let check = PasswordCheck(service: "lockstep")

    init(session: Session) { self.session = session }

    /// Authenticates a user. The password is checked only for root and for members of `haclient`.
    func logIn(_ user: String, password: String, from origin: String) -> WebLogin? {
        let deadline = WaitDeadline(Self.refusalTime)
        var reason = "not a member of haclient"
        if Self.isEntitled(user) {
            do throws(PasswordFailure) {
                let name = try check.user(named: user, password: password, from: origin)
                if Self.isEntitled(name) {
                    logSecurityEvent("web login of \(name) from \(origin) succeeded", session)
                    return WebLogin(user: name, origin: origin, passwordStamp: Self.passwordStamp(of: name))
                }
            } catch { reason = error.description }
        }
        // An unknown name is often a password that was typed into the wrong field.
        let (name, why) = Account(name: user) == nil ? ("an unknown user", "no such account") : (user, reason)
        logSecurityEvent("web login of \(name) from \(origin) failed: \(why)", isWarning: true, session)
        session.facilities.pause(deadline.rest)
        return nil
    }

    /// Returns whether the account is still authorized, has not expired, and still has the password that it had at
    /// login.
    func admits(_ login: WebLogin) -> Bool {
        var reason = "the account was locked, has a new password, or is no longer a member of haclient"
        if Self.isEntitled(login.user), Self.passwordStamp(of: login.user) == login.passwordStamp {
            do throws(PasswordFailure) {
                try check.checkAccount(named: login.user, from: login.origin)
                return true
            } catch { reason = error.description }
        }
        logSecurityEvent("web session of \(login.user) from \(login.origin) ended: \(reason)", session)
        return false
    }

    private static func isEntitled(_ user: String) -> Bool {
        if user == "root" { return true }
        guard let group = Account.groupNumber(named: "haclient") else { return false }
        return Account(name: user)?.groups.contains(group) == true
    }

    /// Returns a digest of the user's password hash. PAM does not report an account that was locked with `passwd -l`,
    /// but its hash changes. The digest covers the salt, so it does not help to guess the password.
    private static func passwordStamp(of user: String) -> String {
        md5Digest(of: Array((PasswordCheck.storedHash(of: user) ?? "").utf8))
    }
}
