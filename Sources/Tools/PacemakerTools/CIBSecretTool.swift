internal import APIMessages
internal import CRMCommands
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `cibsecret`: manages parameters whose values are stored in files on the nodes instead of in the CIB.
///
/// - Source: cibsecret(8).
let cibsecretProgram = Command(
    "cibsecret", "Keep passwords out of the CIB",
    usage: [
        "[-C] set RESOURCE PARAMETER [VALUE]", "[-C] get|check|delete RESOURCE PARAMETER",
        "stash|unstash RESOURCE PARAMETER",
        "sync",
    ],
    details: """
        The value is stored in a file on each node, and the CIB contains lrm:// instead. Changes reach online nodes
        immediately, and other nodes when they join. With -C, the CIB is neither read nor changed. If VALUE is omitted,
        it is prompted for or read from standard input. "delete" removes only secrets, never plain-text parameters.
        """,
    options: [CommandOption("no-cib", "C", "Do not read or change the CIB")] + outputFormatOptions + commonToolOptions,
    words: [
        .choice(["set", "get", "check", "stash", "unstash", "delete", "sync"]), .resource,
    ], takesRawWords: true
) { session, arguments in
    try wrapOutput(session, arguments) {
        if arguments.words == ["sync"] { return try session.connection().perform(.shareSecrets) }
        try runSecretCommand(arguments.words, usesCIB: !arguments.has("no-cib"), session)
    } in: { text in
        XMLElement("command", ["code": "0"], children: [XMLElement("output", ["source": "stdout"], text: text)])
    }
}
