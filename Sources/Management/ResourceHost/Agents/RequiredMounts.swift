package import Agents
internal import Linux

extension AgentInvocation {
    /// The outcome of a start that must not run, because it would find the directory below a mount. This does not block.
    package var refusalForMissingMount: AgentOutcome? {
        unmounted(requiredMounts).first.map { refusal("\($0) is not mounted, and is one of its required-mounts") }
    }

    /// The outcome of a start that must not run, because it would not look for its data under the name that it has. This
    /// can block.
    package var refusalForHostNamedData: AgentOutcome? {
        guard let formerHost, let path = HostNamedData(names: [formerHost]).first(under: requiredMounts) else {
            return nil
        }
        return refusal(
            "\(printable(path)) is named after \(formerHost), so it would start empty here. If the name does not "
                + "matter, protect it with --ignore-host-name")
    }

    private func refusal(_ reason: String) -> AgentOutcome {
        AgentOutcome(.exited(1), errorOutput: executables.isEmpty ? reason : "ocf-exit-reason:" + reason)
    }
}

/// Returns the directories on which nothing is mounted. Links are not followed, because that could block.
package func unmounted(_ directories: [String]) -> [String] {
    let mounted = directories.isEmpty ? [] : Set(Mount.all().map(\.directory))
    return directories.filter { !mounted.contains(normalizedPath($0)) }
}
