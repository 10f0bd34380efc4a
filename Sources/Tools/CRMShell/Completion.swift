internal import Agents
internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport

/// `completion SHELL`: prints a shell script that calls this program to complete command lines.
let completionCommand = Command(
    "completion", "Print a completion script for bash, zsh or fish", usage: ["{bash|zsh|fish}"],
    details: """
        The packages already install these scripts. To load one manually:

        bash:  source <(lockstep completion bash)
        zsh:   source <(lockstep completion zsh)
        fish:  lockstep completion fish | source

        Each script completes only the program that printed it. For crm, use "crm completion bash".
        """,
    words: [.choice(["bash", "zsh", "fish"])]
) { session, arguments in
    switch arguments.word(0) {
    case "bash": session.console.write(bashScript(session.programName))
    case "zsh": session.console.write(zshScript(session.programName))
    case "fish": session.console.write(fishScript(session.programName))
    case let shell:
        throw CommandFailure.usage(
            "completion: \(shell.map { "unsupported shell \"\($0)\"" } ?? "no shell specified"), expected bash, zsh or fish"
        )
    }
}

/// `__complete WORD …`: prints the completions of the last word, one per line.
let completeCommand = Command(
    "__complete", "Print completions for a partial command line", takesRawWords: true
) { session, arguments in
    for candidate in completions(arguments.words, session) { session.console.print(candidate) }
}

/// `__names`: prints the directory and name of each Pacemaker and Corosync tool that this program provides, for the
/// installer.
let namesCommand = Command("__names", "Print the command names that this program provides") { session, _ in
    for tool in CompatibleTool.allCases { session.console.print(tool.directory.rawValue + "/" + tool.rawValue) }
}

/// Returns the completions of the last word.
func completions(_ words: [String], _ session: Session) -> [String] {
    let prefix = words.last ?? ""
    let before = Array(words.dropLast()).filter { !$0.hasPrefix("-") }
    let candidates: [String]
    if let first = before.first, let level = commandLevels.first(where: { $0.answers(to: first) }) {
        if before.count == 1 {
            candidates = level.commands.map(\.name)
        } else {
            candidates =
                level.command(before[1]).map { offers(of: $0, after: before.dropFirst(2), prefix, session) } ?? []
        }
    } else if let first = before.first {
        let command = plainCommands.first { $0.answers(to: first) }
        if command?.name == helpCommand.name {
            candidates =
                before.count == 1
                ? topLevelWords(session) : commandLevels.first { $0.answers(to: before[1]) }?.commands.map(\.name) ?? []
        } else if let program = session.hosted.first(where: { $0.name == first }) {
            candidates = prefix.hasPrefix("-") ? program.options.flatMap(\.completions) : []
        } else {
            candidates = command.map { offers(of: $0, after: before.dropFirst(1), prefix, session) } ?? []
        }
    } else {
        candidates = prefix.hasPrefix("-") ? globalOptions.map { "--" + $0.long } : topLevelWords(session)
    }
    // `--delete` takes names without values.
    let isDeleted = words.dropLast().contains("--delete")
    return candidates.map { isDeleted && $0.hasSuffix("=") ? String($0.dropLast()) : $0 }
        .filter { $0.hasPrefix(prefix) }.uniqued
}

extension CommandOption {
    /// The completions for this option: `--name`, or `--name=choice` for each choice.
    fileprivate var completions: [String] {
        choices.isEmpty ? ["--" + long] : choices.map { "--\(long)=\($0)" }
    }
}

private func offers(
    of command: Command, after words: ArraySlice<String>, _ prefix: String, _ session: Session
) -> [String] {
    if prefix.hasPrefix("-") { return (command.options + globalOptions).map { "--" + $0.long } }
    guard let last = command.words.last else { return [] }
    switch words.count < command.words.count ? command.words[words.count] : last {
    case .anything: return []
    case .file:
        // External shells complete file names themselves.
        guard session.isShell else { return [] }
        let directory = prefix.lastIndex(of: "/").map { String(prefix[...$0]) } ?? ""
        return directoryEntries(directory + ".").map { directory + $0 + (fileExists(directory + $0 + "/") ? "/" : "") }
    case .choice(let choices): return choices
    case .statement: return statementCompletions(command.name, Array(words), prefix, session)
    case .copy: return session.shadows.names
    case .resource: return (try? session.editor.draft().resourceIDs) ?? []
    case .node: return (try? session.editor.draft().allNodeNames) ?? []
    case .object: return (try? orderedObjects(of: session.editor.draft().configuration).map(\.id)) ?? []
    case .agent:
        let agents = session.agents.catalog.agents
        return agents.filter { $0.standard == .ocf || $0.standard == .stonith }.flatMap {
            $0.provider == "heartbeat" ? [$0.type, $0.description] : [$0.description]
        }
    }
}

// Each script covers one command name, because `crm` may be an installed crmsh with its own completion script.

private func bashScript(_ name: String) -> String {
    """
    _lockstep_complete() {
        local IFS=$'\\n' word="${COMP_WORDS[COMP_CWORD]}"
        local line="${COMP_LINE:0:COMP_POINT}"
        # Bash splits words at : and =, so complete the whole word and return only the part after them.
        local -a words=()
        IFS=$' \\t' read -r -a words <<<"$line"
        [[ "$line" == *[[:space:]] ]] && words+=("")
        local full="${words[${#words[@]}-1]}"
        COMPREPLY=($("${words[0]}" __complete -- "${words[@]:1}" 2>/dev/null))
        if [[ "$full" == *[:=]* ]]; then
            local head="${full%"${full##*[:=]}"}"
            COMPREPLY=("${COMPREPLY[@]#"$head"}")
        fi
        if [[ ${#COMPREPLY[@]} -eq 0 ]]; then COMPREPLY=($(compgen -f -- "$word")); fi
        if [[ "${COMPREPLY[0]-}" == *= ]]; then compopt -o nospace 2>/dev/null; fi
    }
    complete -F _lockstep_complete \(name)

    """
}

private func zshScript(_ name: String) -> String {
    """
    #compdef \(name)
    _\(name)() {
        local -a found open
        found=("${(@f)$("${words[1]}" __complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
        if [[ -z "${found[1]}" ]]; then _files; return; fi
        open=(${(M)found:#*=})
        found=(${found:#*=})
        if (( $#open )); then compadd -S '' -a open; fi
        if (( $#found )); then compadd -a found; fi
    }
    # In a completion directory this file is the function body; otherwise it is sourced at shell startup.
    if [[ "${funcstack[1]}" == _\(name) ]]; then
        _\(name) "$@"
    else
        (( $+functions[compdef] )) || { autoload -U compinit; compinit; }
        compdef _\(name) \(name)
    fi

    """
}

private func fishScript(_ name: String) -> String {
    """
    function __lockstep_complete
        set -l before (commandline -opc)
        $before[1] __complete -- $before[2..-1] (commandline -ct) 2>/dev/null
    end
    complete -c \(name) -f -a '(__lockstep_complete)'

    """
}
