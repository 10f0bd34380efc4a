internal import XMLTree

extension CIBPatch {
    /// The patch in the human-readable format of Pacemaker's tools, with one line per change: `++` for additions, `--`
    /// for deletions, `+` for attribute changes and `+~` for moves.
    package var text: String {
        var lines: [String] = []
        if let source, let target { lines += ["Diff: --- \(source) 2", "Diff: +++ \(target) (null)"] }
        for change in changes { lines += change.lines }
        return lines.map { $0 + "\n" }.joined()
    }
}

extension CIBPatch.Change {
    fileprivate var lines: [String] {
        switch self {
        case .create(let path, _, let element):
            let margin = String(repeating: " ", count: path.utf8.count + 3)
            return element.formatted().split(separator: "\n").enumerated().map { index, line in
                "++ " + (index == 0 ? "\(path):  " : margin) + line
            }
        case .comment(let path, _, let text): return ["++ \(path):  <!--\(text)-->"]
        case .delete(let path, let position):
            return ["-- \(path)" + (path.hasSuffix(PatchPath.comment) ? " (\(position ?? 0))" : "")]
        case .move(let path, let position): return ["+~ \(path) moved to offset \(position)"]
        case .modify(let path, let attributes):
            let set = attributes.compactMap { attribute in attribute.value.map { "@\(attribute.name)=\($0)" } }
            let unset = attributes.filter { $0.value == nil }.map { "@\($0.name)" }
            return (unset.isEmpty ? [] : ["-- \(path):  \(unset.joined(separator: ", "))"])
                + (set.isEmpty ? [] : ["+  \(path):  \(set.joined(separator: ", "))"])
        }
    }
}
