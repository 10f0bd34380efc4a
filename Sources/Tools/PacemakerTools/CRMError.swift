internal import Basics
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `crm_error`: describes the exit statuses of tools and the return codes of library functions.
///
/// - Source: crm_error(8) of Pacemaker 2.1.5.
let crmErrorProgram = Command(
    "crm_error", "Describe error codes and exit statuses", usage: ["[-X|-r] [-n] NUMBER …", "[-X|-r] [-n] -l"],
    options: [
        CommandOption("name", "n", "Also show the symbolic name"),
        CommandOption("list", "l", "List all known codes (default without NUMBER)"),
        CommandOption("exit", "X", "Interpret the numbers as exit statuses"),
        CommandOption("rc", "r", "Interpret the numbers as function return codes"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    let kind: ErrorMeaning.Kind = arguments.has("exit") ? .exitStatus : arguments.has("rc") ? .returnCode : .legacy
    let showsNames = arguments.has("name")
    var output = ToolPrinter(session).output(arguments)
    func say(_ number: Int, _ line: String, _ meaning: ErrorMeaning) {
        output.item(
            line,
            XMLElement(
                "result-code",
                [
                    "code": String(number), "name": showsNames ? meaning.name : nil,
                    "description": meaning.description,
                ]))
    }
    if arguments.has("list") || arguments.words.isEmpty {
        for number in kind.known {
            let meaning = ErrorMeaning(number, kind)
            let name = showsNames ? meaning.name.padded(to: 28) : ""
            say(number, String(number).leftPadded(to: 5) + ": " + name + meaning.description, meaning)
        }
    } else {
        for number in arguments.words.map(leadingNumber) {
            let meaning = ErrorMeaning(number, kind)
            say(number, (showsNames ? meaning.name + " - " : "") + meaning.description, meaning)
        }
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// Returns the number at the start of a word, or `Int32.min` if there is none.
private func leadingNumber(_ word: String) -> Int {
    let digits = word.drop { $0 == "-" }.prefix { $0.isASCII && $0.isNumber }
    return Int(word.prefix(word.count - word.drop { $0 == "-" }.count) + digits) ?? Int(Int32.min)
}
