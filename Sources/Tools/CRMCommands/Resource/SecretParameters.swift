internal import APIMessages
internal import Agents
internal import Basics
internal import CRMSyntax
package import CommandSession
internal import CorosyncConf
internal import StateStorage
internal import ToolSupport

/// Runs a `cibsecret` command.
///
/// - Parameter words: `COMMAND RESOURCE PARAMETER`, or `set RESOURCE PARAMETER VALUE`.
package func runSecretCommand(_ words: [String], usesCIB: Bool = true, _ session: Session) throws {
    guard let verb = words.first, words.count == 3 || words.count == 4 && verb == "set" else {
        throw CommandFailure.usage(
            "expected {set|get|check|stash|unstash|delete} RESOURCE PARAMETER, or sync")
    }
    if verb != "get", verb != "check" { try session.options.refuseConfirmWithin(of: "changes to secrets") }
    let parameter = SecretParameter(session: session, resource: words[1], name: words[2], usesCIB: usesCIB)
    switch verb {
    case "set": try parameter.set(words.count == 4 ? words[3] : readValue(session))
    case "get": session.console.print(try parameter.storedValue())
    case "check": _ = try parameter.storedValue()
    case "stash": try parameter.stash()
    case "unstash": try parameter.unstash()
    case "delete": try parameter.delete()
    default: throw CommandFailure.usage("unknown secret command \"\(verb)\"")
    }
}

private func readValue(_ session: Session) throws(CommandFailure) -> String {
    let value = try session.console.readSecret(prompt: "Secret: ") ?? ""
    // In a script, the next line is a command.
    guard !session.isShell, !session.console.readsTerminal else { return value }
    while let line = try session.console.readLine() {
        guard line.isEmpty else {
            throw .usage(
                "standard input has more than one line",
                advice: "Nothing was changed. Give a secret of several lines as the argument VALUE.")
        }
    }
    return value
}

private struct SecretParameter {
    let session: Session
    let resource: String
    let name: String
    let usesCIB: Bool

    /// Returns the parameter's value in the CIB, or `nil` if it is not set or the CIB is not used.
    private func configured() throws(CommandFailure) -> String? {
        guard usesCIB else { return nil }
        return try session.editor.draft().requireResource(resource).values(in: "instance_attributes").first {
            $0.name == name
        }?.value
    }

    /// Sets the value in the CIB. This changes the resource's definition, so a running resource is restarted.
    private func configure(_ value: String?) throws(CommandFailure) {
        guard usesCIB else { return }
        try session.editor.edit(checks: false, consequences: .show) { draft throws(CommandFailure) in
            try draft.setValue(name, value, in: "instance_attributes", ofResource: resource)
        }
    }

    /// Returns the secret stored on this node, after checking that the CIB marks the parameter as secret.
    func storedValue() throws(CommandFailure) -> String {
        let present = try configured()
        guard !usesCIB || present == Secret.placeholder else { throw notSecret }
        return try localValue()
    }

    /// Whether the CIB, if it is available, has the resource as a fence device.
    private var isOfFenceDevice: Bool {
        guard let draft = try? session.editor.draft(), let primitive = draft.resource(resource) else { return false }
        return draft.agent(of: primitive)?.standard == .stonith
    }

    private var notSecret: CommandFailure {
        CommandFailure(.configuration, "parameter \(name) of \(resource) is not set as a secret")
    }

    /// The secret stored on this node, regardless of the CIB.
    private var kept: String? {
        SecretDirectory(path: NodeDirectory(root: session.root).secrets).value(of: name, ofResource: resource)
    }

    private func localValue() throws(CommandFailure) -> String {
        if let kept { return kept }
        throw CommandFailure(
            .osFile,
            "the secret for parameter \(name) of \(resource) is missing on this node or does not match its MD5 digest")
    }

    func set(_ value: String) throws(CommandFailure) {
        if let present = try configured(), present != Secret.placeholder, present != value {
            let program = !session.isPacemakerTool ? "\(session.programName) resource secret" : "cibsecret"
            let words = !session.isPacemakerTool ? "\(resource) stash" : "stash \(resource)"
            throw CommandFailure(
                .configuration, "parameter \(name) of \(resource) already has a different plain-text value in the CIB",
                advice: "Convert it to a secret before setting a new value. Run: \(program) \(words) \(name)")
        }
        try requireStorableSecret(
            value, named: "the secret", isForFenceDevice: value.hasLineEnd && isOfFenceDevice, session)
        try session.connection().perform(.setSecret(resource: resource, parameter: name, value: value))
        try configure(Secret.placeholder)
    }

    func stash() throws(CommandFailure) {
        try requireCIB("stash")
        guard let present = try configured(), !present.isEmpty else {
            throw .noSuchObject("cannot stash parameter \(name) of \(resource): it has no value in the CIB")
        }
        guard present != Secret.placeholder else {
            throw CommandFailure(.exists, "parameter \(name) of \(resource) is already a secret")
        }
        try set(present)
        session.console.warning(
            "the plain value of \(name) remains in earlier copies of the CIB, in saved scheduler inputs and in \"crm history "
                + "changes\" (readable by root only). Change the password, then run: crm resource secret \(resource) set \(name)"
        )
    }

    func unstash() throws(CommandFailure) {
        try requireCIB("unstash")
        let value = try localValue()
        _ = try configured()
        try configure(value)
        try session.connection().perform(.setSecret(resource: resource, parameter: name, value: nil))
    }

    func delete() throws(CommandFailure) {
        let present = try configured()
        guard !usesCIB || present == Secret.placeholder || kept != nil else { throw notSecret }
        // Keep a plain-text value in the CIB, even if a node still stores a secret for the same parameter.
        if present == Secret.placeholder { try configure(nil) }
        try session.connection().perform(.setSecret(resource: resource, parameter: name, value: nil))
    }

    private func requireCIB(_ verb: String) throws(CommandFailure) {
        if !usesCIB { throw .usage("\(verb) changes the CIB, so it cannot be used with -C") }
    }
}
