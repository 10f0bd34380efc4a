internal import Agents
internal import Glibc
internal import Linux

/// The account that alert agents run as. It is Pacemaker's `hacluster` user, which can query the cluster but is not
/// root.
enum AlertAccount {
    private static let name = "hacluster"

    /// The account, or `nil` if it does not exist or the daemon is not running as root.
    static var present: AgentInvocation.Account? {
        guard geteuid() == 0, let account = Account(name: name) else { return nil }
        return AgentInvocation.Account(user: account.number, group: account.primaryGroup)
    }
}
