internal import APIMessages
internal import CommandSession
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// Registers or unregisters a fence device or level outside the CIB. Returns `false` if no such option is given.
///
/// - Source: `stonith_admin --register`, `--register-level` and their opposites in Pacemaker 2.1.5.
func registerFencing(_ session: Session, _ arguments: Arguments) throws(CommandFailure) -> Bool {
    if let id = arguments.value("register") {
        guard let agent = arguments.value("agent") else {
            throw .usage("Please specify an agent to query using -a,--agent [value]")
        }
        let device = XMLElement.fenceDevice(id, agent: agent, parameters: try deviceParameters(session, arguments))
        try session.connection().perform(.registerFencing(device))
    } else if let id = arguments.value("deregister") {
        try session.connection().perform(.registerFencing(.fenceDevice(id, agent: nil)))
    } else if let target = arguments.value("register-level") {
        let devices = arguments.values.filter { $0.option == "device" }.map(\.value)
        if devices.isEmpty { throw .usage("--register-level requires a device: use --device DEVICE") }
        try session.connection().perform(
            .registerFencing(level(for: target, arguments, devices: devices.joined(separator: ","))))
    } else if let target = arguments.value("deregister-level") {
        try session.connection().perform(.registerFencing(level(for: target, arguments, devices: nil)))
    } else {
        return false
    }
    return true
}

/// Returns the device parameters from `--option`, and from the agent environment for `--env-option`.
func deviceParameters(
    _ session: Session, _ arguments: Arguments
) throws(CommandFailure) -> [(name: String, value: String)] {
    var parameters: [(name: String, value: String)] = []
    for (option, text) in arguments.values {
        switch option {
        case "option":
            let sides = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard sides.count == 2, !sides[0].isEmpty else {
                throw .usage("Invalid option: -o/--option \(text), expected NAME=VALUE")
            }
            parameters.append((sides[0], sides[1]))
        case "env-option":
            guard let value = session.environment["OCF_RESKEY_" + text] else {
                throw .usage("Invalid option: -e/--env-option \(text): OCF_RESKEY_\(text) is not set")
            }
            parameters.append((text, value))
        default: break
        }
    }
    return parameters
}

/// Returns the fencing topology level given by `--index`, as an XML element.
///
/// - Parameter target: The nodes that the level applies to: `NAME`, `@PATTERN` or `ATTRIBUTE=VALUE`.
private func level(
    for target: String, _ arguments: Arguments, devices: String?
) throws(CommandFailure) -> XMLElement {
    guard let index = arguments.value("index"), Int(index).map({ (1...9).contains($0) }) ?? false else {
        throw .usage("a fencing level requires --index with a number from 1 to 9")
    }
    var level = XMLElement("fencing-level", ["index": index, "devices": devices])
    if target.hasPrefix("@") {
        level["target-pattern"] = String(target.dropFirst())
    } else if let sign = target.firstIndex(of: "=") {
        level["target-attribute"] = String(target[..<sign])
        level["target-value"] = String(target[target.index(after: sign)...])
    } else {
        level["target"] = target
    }
    return level
}
