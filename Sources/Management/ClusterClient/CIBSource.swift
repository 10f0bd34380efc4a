internal import Accounts
internal import Glibc

/// Which CIB a program works on.
package enum CIBSource: Sendable, Equatable {
    /// That of the running cluster.
    case cluster
    /// A document in a file.
    case file(String)
    /// A copy that changes are tried on, by its name.
    case shadow(String)

    /// What a program's environment asks for: `CIB_shadow` counts before `CIB_file`, as for the incumbents' programs.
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

/// Where copies of the CIB are, `shadow.NAME` each: those of the incumbents' tools, and in the same folder.
///
/// - Source: behaviour of crm_shadow(8) 2.1.5.
package struct ShadowDirectory: Sendable, Equatable {
    package let path: String

    /// - Parameters:
    ///   - system: the folder for root and the cluster's own user; others have `~/.cib`.
    ///   - environment: `CIB_shadow_dir` counts before both.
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
