internal import Linux

/// The program that installs packages on this host. The other hosts of a cluster are assumed to have the same one.
package enum PackageManager: String, CaseIterable, Sendable {
    case apt, dnf, zypper

    /// The first that is installed, or APT if none is.
    package static var current: Self { allCases.first { fileExists("/usr/bin/\($0.rawValue)") } ?? .apt }

    /// Returns the command that installs packages of the distribution, given their Debian names separated by spaces.
    package func command(installing packages: String) -> String {
        "\(rawValue) install " + packages.split(separator: " ").map { name(of: String($0)) }.joined(separator: " ")
    }

    /// Returns the command that installs one of Lockstep's own packages from the current directory.
    package func command(installingFile package: String) -> String {
        "\(rawValue) install ./" + (self == .apt ? "\(package)_*.deb" : "\(package)-[0-9]*.rpm")
    }

    private func name(of package: String) -> String {
        switch (self, package) {
        case (.dnf, "fence-agents"): "fence-agents-all"
        case (.dnf, "pacemaker-cli-utils"), (.zypper, "pacemaker-cli-utils"): "pacemaker-cli"
        case (.dnf, "pacemaker-resource-agents"), (.zypper, "pacemaker-resource-agents"): "pacemaker-cli"
        default: package
        }
    }
}
