internal import Glibc
internal import Linux

/// Runs `lockstep demo [--messaging=KIND]`.
package func runDemoCommand(arguments: [String]) -> Int32 {
    let messaging: DemoMessaging
    do { messaging = try chosenMessaging(arguments) } catch {
        print("lockstep demo: \(error)")
        return 64
    }
    switch messaging {
    case .builtIn: break
    case .corosync:
        do { try ensureMountPrivileges() } catch {
            print("lockstep demo: \(error)")
            return 69
        }
    }
    return Demonstration.run(messaging)
}

private func chosenMessaging(_ arguments: [String]) throws(DemoFailure) -> DemoMessaging {
    let kinds = DemoMessaging.allCases.map(\.rawValue).joined(separator: " or ")
    var messaging = DemoMessaging.builtIn
    var rest = arguments[...]
    while let word = rest.popFirst() {
        let name = word.prefix { $0 != "=" }
        guard name == "--messaging" else {
            throw DemoFailure("unknown argument '\(word)'; see lockstep help demo")
        }
        let value = word == name ? rest.popFirst() ?? "" : String(word.dropFirst(name.count + 1))
        guard let kind = DemoMessaging(rawValue: value) else {
            throw DemoFailure("--messaging must be \(kinds), not '\(value)'")
        }
        messaging = kind
    }
    return messaging
}

/// Checks that Corosync is installed and that this process can create mount namespaces for its nodes.
///
/// Root can do so directly. For any other user, the process re-executes itself as root in a user namespace, which
/// grants no additional access to the host.
private func ensureMountPrivileges() throws(DemoFailure) {
    // Lockstep's own `corosync` command lists no features, and cannot run a node.
    guard succeeds(["sh", "-c", "corosync -v | grep -q features"]) else {
        throw DemoFailure("--messaging=corosync requires Corosync (package corosync)")
    }
    for library in ["libcpg.so.4", "libquorum.so.5"] where dlopen(library, RTLD_NOW) == nil {
        throw DemoFailure("--messaging=corosync requires Corosync's client libraries (packages libcpg4 and libquorum5)")
    }
    if geteuid() == 0 {
        guard succeeds(["unshare", "--mount", "--uts", "true"]) else {
            throw DemoFailure("--messaging=corosync requires namespaces, but 'unshare --mount --uts' failed")
        }
        return
    }
    let namespace = ["unshare", "--user", "--map-root-user"]
    guard succeeds(namespace + ["--mount", "--uts", "true"]) else {
        throw DemoFailure(
            "--messaging=corosync requires root or user namespaces, but 'unshare --user --map-root-user' failed")
    }
    let program = try DemoPrograms().command
    let words = namespace.dropFirst() + [program, "demo", "--messaging=\(DemoMessaging.corosync.rawValue)"]
    throw DemoFailure(Subprocess.execute(namespace[0], Array(words)).description)
}

/// Runs a command from the standard bin and sbin directories, discards its output, and returns whether it succeeded.
private func succeeds(_ command: [String]) -> Bool {
    let path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    let process = NodeProcesses.start("/usr/bin/env", arguments: command, environment: [path], log: "/dev/null")
    return process.flatMap { try? Subprocess.wait(for: $0) } == .exited(0)
}
