internal import Agents
internal import Basics
package import ToolSupport

/// Throws unless a value can be stored as a secret and reaches its agent unchanged. Call this before the first change.
///
/// - Parameter name: What the error calls the secret.
package func requireStorableSecret(
    _ value: String, named name: String, isForFenceDevice: Bool = false, _ session: Session
) throws(CommandFailure) {
    var problem = Secret.problem(withValue: value)
    if value.unicodeScalars.contains(UserText.replacement) { problem = "is not valid UTF-8" }
    if isForFenceDevice, value.hasLineEnd { problem = "has several lines, but a fence agent reads only one" }
    if let problem { throw .usage("\(name) \(problem)", advice: "Nothing was changed.") }
    session.console.conceal(value)
}
