internal import Glibc
internal import Linux

/// The file without which a unit that has a gate does not start. It is in memory, so a reboot revokes it, and using it does
/// not block. systemd looks for it at each start, and needs no reload.
///
/// A node has the grant from the beginning of a start, or from finding the unit running, until it stops the unit or a
/// probe finds it stopped. Units without a gate get it too, so that a gate can be added at any time.
///
/// - Source: docs/reference/systemd-resources.md, "The gate"; systemd.unit(5), "Conditions and Asserts".
package struct StartGrant {
    /// The name of the drop-in that asserts the grant. It sorts after any that might reset the assertions.
    /// `systemctl status` shows it even once systemd has forgotten a refusal, so it says why.
    package static let gateFileName = "zz-lockstep-alone-may-start-this.conf"
    private static let directory = "/run/lockstep/only-the-cluster-may-start"

    package let path: String

    package init(of unit: String) { path = Self.directory + "/" + unit }

    package var isGiven: Bool { access(path, F_OK) == 0 }

    /// If this fails, the start reports the assertion.
    package func give() {
        try? Directory.create(Self.directory, mode: 0o755)
        try? File.write([], to: path)
    }

    package func revoke() { unlink(path) }
}
