internal import Glibc
internal import Linux

/// The CIB that a command operates on.
package enum CIBSource: Sendable, Equatable {
    /// The live CIB of the running cluster.
    case cluster
    /// A CIB in the file at this path.
    case file(String)
    /// The shadow CIB with this name.
    case shadow(String)

    /// Selects the source from the environment. As in Pacemaker's tools, `CIB_shadow` takes precedence over `CIB_file`.
    package init(environment: (String) -> String?) {
        if let name = environment("CIB_shadow"), !name.isEmpty {
            self = .shadow(name)
        } else if let path = environment("CIB_file"), !path.isEmpty {
            self = .file(path)
        } else {
            self = .cluster
        }
    }
}

/// The directory that holds shadow CIBs, each in a file `shadow.NAME`. It is shared with Pacemaker's tools.
///
/// - Source: behavior of crm_shadow(8) 2.1.5.
package struct ShadowDirectory: Sendable, Equatable {
    package let path: String

    /// Determines the shadow directory for the current user.
    ///
    /// - Parameters:
    ///   - system: The directory for root and `hacluster`. Other users use `~/.cib`.
    ///   - environment: Looks up a variable. `CIB_shadow_dir` overrides both locations.
    package init(system: String, environment: (String) -> String?) {
        if let directory = environment("CIB_shadow_dir"), !directory.isEmpty {
            path = directory
        } else if Self.isClusterUser {
            path = system
        } else {
            path = (environment("HOME") ?? "/tmp") + "/.cib"
        }
    }

    package func file(of name: String) -> String { "\(path)/shadow.\(name)" }

    private static var isClusterUser: Bool {
        let user = geteuid()
        return user == 0 || Account(number: user)?.name == "hacluster"
    }
}
