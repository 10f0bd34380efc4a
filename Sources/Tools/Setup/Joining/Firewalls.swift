internal import CommandSession
internal import ToolSupport

/// Warns if a local firewall is active and has no rule for the cluster. The package installs a profile for each
/// supported firewall.
///
/// - Parameter isInviting: Whether the port for joining must be open too, which Pacemaker's profile lacks.
func warnOfFirewalls(isInviting: Bool = false, _ session: Session) {
    guard session.root == nil else { return }
    let firewalls = [
        (
            name: "ufw", rules: "ufw status", isOn: "^Status: active", remedy: "ufw allow Lockstep"
        ),
        (
            name: "firewalld", rules: "firewall-cmd --list-all", isOn: "services:",
            remedy: "firewall-cmd --permanent --add-service=lockstep; firewall-cmd --reload"
        ),
    ]
    let isClosed = """
        rules=$(LC_ALL=C $1 2>/dev/null); echo "$rules" | grep -q "$2" || exit 1
        lacks() { ! echo "$rules" | grep -qiE "lockstep|$1"; }
        lacks 'high-availability|5405' || { \(isInviting) && lacks \(InvitationToken.standardPort); }
        """
    for firewall in firewalls where runShellLine(isClosed, firewall.rules, firewall.isOn) {
        session.console.warning(
            "\(firewall.name) is active but does not allow all cluster ports. To open them, run: \(firewall.remedy)"
        )
    }
}
