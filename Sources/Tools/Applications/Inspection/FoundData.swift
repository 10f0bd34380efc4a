internal import CommandSession
internal import CorosyncConf
internal import Linux

/// The paths with undecided data that earlier checks have found on this node. An application shows what it writes only
/// while it runs, and the warning must outlast a restart or a move.
struct FoundData {
    private let file: String
    private let saved: [String: [String]]
    /// By the ID of the application.
    private var paths: [String: [String]]

    init(_ session: Session) {
        file = NodeDirectory(root: session.root).state + "/found-data"
        let lines = ((try? File.readText(file)) ?? "").split(separator: "\n").map {
            $0.split(separator: " ", maxSplits: 1)
        }
        saved = Dictionary(lines.filter { $0.count == 2 }.map { (String($0[0]), [String($0[1])]) }, uniquingKeysWith: +)
        paths = saved
    }

    subscript(id: String) -> [String] {
        get { paths[id] ?? [] }
        set { paths[id] = newValue.isEmpty ? nil : newValue }
    }

    /// Stores the paths of the applications that still exist. If that fails, the next check tries again.
    func save(where isConfigured: (_ id: String) -> Bool) {
        guard case let kept = paths.filter({ isConfigured($0.key) }), kept != saved else { return }
        try? File.replace(file, with: Array(kept.flatMap { id, all in all.map { "\(id) \($0)\n" } }.joined().utf8))
    }
}
