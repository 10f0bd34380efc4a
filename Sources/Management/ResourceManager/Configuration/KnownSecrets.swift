internal import AccessControl
import Agents
import Basics
import XMLTree

/// The secrets that this node stores, and the passwords that the configuration has in plain text.
struct KnownSecrets: Sendable {
    private static let formerLimit = 256

    /// What to mask in the output of programs.
    private(set) var values = SecretValues()
    /// By resource and parameter, including the deleted ones.
    private var stored: [[String]: Secret] = [:]
    private var configured: Set<String> = []
    private var current: Set<String> = []
    /// Replaced values, oldest first. Running services and their logs still have them.
    private var former: [String] = []

    func value(of parameter: String, ofResource id: String) -> String? { stored[[baseName(id), parameter]]?.value }

    mutating func configurationChanged(to configuration: XMLElement) {
        configured = SecretValues.passwords(in: configuration)
        update()
    }

    /// - Parameter areCopies: Whether the secrets come from a disk. A copy does not replace a newer secret.
    mutating func learn(_ secrets: [Secret], areCopies: Bool) {
        let changes = secrets.count { secret in
            let key = [secret.resource, secret.parameter]
            guard let newer = secret.replacing(oneChangedAt: stored[key]?.changed, isCopy: areCopies) else {
                return false
            }
            stored[key] = newer
            return true
        }
        guard changes > 0 else { return }
        for old in Secret.obsoleteDeletions(among: stored.values) { stored[[old.resource, old.parameter]] = nil }
        update()
    }

    private mutating func update() {
        let wanted = configured.union(stored.values.compactMap(\.value))
        guard wanted != current else { return }
        former = (former + current.subtracting(wanted).sorted()).suffix(Self.formerLimit)
        current = wanted
        values = SecretValues(former + current)
    }
}
