internal import Accounts
internal import ClusterSession
internal import ClusterSetup
internal import PasswordChecking
internal import WebServer
internal import XMLTree

/// Decides who may use the web page, and logs it. Runs in root's process; blocking.
struct WebAccounts {
    /// Every refusal takes at least this long, which is more than PAM usually waits after a wrong password: so its time does not
    /// reveal its reason.
    private static let refusalTime = Duration.milliseconds(3200)

    let session: Session
    private let check = PasswordCheck(service: "lockstep")

    init(session: Session) { self.session = session }

    /// The password of a user who may not log in anyway is never checked.
    func logIn(_ user: String, password: String, from origin: String) -> WebLogin? {
        let deadline = Patience(Self.refusalTime)
        var reason = "not a member of haclient"
        if Self.isEntitled(user) {
            do throws(PasswordFailure) {
                let name = try check.user(named: user, password: password, from: origin)
                if Self.isEntitled(name) {
                    session.logSecurityEvent("web login of \(name) from \(origin) succeeded")
                    return WebLogin(user: name, origin: origin, passwordStamp: Self.passwordStamp(of: name))
                }
            } catch { reason = error.description }
        }
        // An unknown name is often a password that was typed into the wrong field.
        let (name, why) = Account(name: user) == nil ? ("an unknown user", "no such account") : (user, reason)
        session.logSecurityEvent("web login of \(name) from \(origin) failed: \(why)", isWarning: true)
        session.facilities.pause(deadline.rest)
        return nil
    }

    /// Whether the account is still entitled, has not expired, and has the password that it had at the login.
    func admits(_ login: WebLogin) -> Bool {
        var reason = "the account was locked, has a new password, or is no longer a member of haclient"
        if Self.isEntitled(login.user), Self.passwordStamp(of: login.user) == login.passwordStamp {
            do throws(PasswordFailure) {
                try check.checkAccount(named: login.user, from: login.origin)
                return true
            } catch { reason = error.description }
        }
        session.logSecurityEvent("web session of \(login.user) from \(login.origin) ended: \(reason)")
        return false
    }

    private static func isEntitled(_ user: String) -> Bool {
        if user == "root" { return true }
        guard let group = Account.groupNumber(named: "haclient") else { return false }
        return Account(name: user)?.groups.contains(group) == true
    }

    /// PAM does not report an account that was locked with `passwd -l`, but its hash changes. The digest covers the salt, so it is
    /// of no use for guessing the password.
    private static func passwordStamp(of user: String) -> String {
        md5Digest(of: Array((PasswordCheck.storedHash(of: user) ?? "").utf8))
    }
}
