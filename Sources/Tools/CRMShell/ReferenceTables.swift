internal import Agents
internal import Basics
internal import CommandSession
internal import JSONText
internal import PacemakerTools
internal import ToolSupport
internal import WebUI

/// `__tables`: prints the tables from which tools/reference generates the reference pages. The format is internal.
let tablesCommand = Command("__tables", "Print the commands, options, metrics and exit codes as JSON") { session, _ in
    func commands(_ list: [Command]) -> JSON { .array(list.filter { !$0.isHidden }.map { $0.json(session) }) }
    let levels = commandLevels.map {
        JSON.object(["name": .string($0.name), "summary": .string($0.summary), "commands": commands($0.commands)])
    }
    let options = JSON.object([
        "cluster": OptionTable.cluster.json, "resource": OptionTable.resourceMeta.json,
        "operation": OptionTable.operationMeta.json, "fencing": OptionTable.fenceDevice.json,
        "alert": OptionTable.alertMeta.json, "node": OptionTable.node.json,
    ])
    let tables = JSON.object([
        "global_options": .array(globalOptions.map(\.json)), "commands": commands(plainCommands),
        "levels": .array(levels), "programs": .array(session.hosted.map(\.json)),
        "pacemaker_tools": commands(pacemakerTools), "options": options,
        "metrics": .array(Metric.allCases.map(\.json)), "exit_codes": .array(ExitCode.allCases.map(\.json)),
    ])
    session.console.write(tables.text + "\n")
}

private func strings(_ list: [String]) -> JSON { .array(list.map(JSON.string)) }

extension Command {
    fileprivate func json(_ session: Session) -> JSON {
        .object([
            "name": .string(name), "aliases": strings(aliases), "summary": .string(summary), "usage": strings(usage),
            "details": .string(details(as: session)), "options": .array(options.map(\.json)),
        ])
    }
}

extension CommandOption {
    fileprivate var json: JSON { strings([form, summary]) }
}

extension HostedProgram {
    fileprivate var json: JSON {
        .object([
            "name": .string(name), "summary": .string(summary), "tool": tool.map { .string($0.rawValue) },
            "options": .array(options.map(\.json)),
        ])
    }
}

extension OptionTable {
    fileprivate var json: JSON { .array(options.map(\.json)) }
}

extension ConfigurationOption {
    fileprivate var json: JSON {
        .object([
            "names": strings(names), "values": .string(kind.description), "default": defaultValue.map(JSON.string),
            "purpose": .string(purpose),
        ])
    }
}

extension Metric {
    fileprivate var json: JSON {
        .object([
            "name": .string(rawValue), "type": .string(kind.rawValue), "labels": strings(documentation.labels),
            "help": .string(documentation.help),
        ])
    }
}

extension ExitCode {
    fileprivate var json: JSON {
        .object([
            "code": .integer(Int64(rawValue)), "symbol": .string(symbol), "message": .string(message),
            "agent_result": .string(ResultCode(rawValue: rawValue).description),
        ])
    }
}
