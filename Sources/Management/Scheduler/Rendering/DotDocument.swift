extension DrawableGraph {
    /// Returns the graph in Graphviz DOT format.
    ///
    /// - Parameter allActions: Whether to include actions that will not be executed.
    package func dot(allActions: Bool) -> String {
        var text = " digraph \"g\" {\n"
        for action in actions {
            let font: String
            let style: String
            let color: String
            if action.isInGraph {
                (style, color, font) = ("bold", "green", action.isPseudo ? "orange" : "black")
            } else if !action.isManaged {
                if !allActions { continue }
                (style, color, font) = ("dashed", "red", "purple")
            } else {
                if action.isOptional, !allActions { continue }
                (style, color, font) = (
                    "dashed", action.isOptional ? "blue" : "red", action.isPseudo ? "orange" : "black"
                )
            }
            text += "\"\(action.name)\" [ style=\(style) color=\"\(color)\" fontcolor=\"\(font)\"]\n"
        }
        for edge in edges where edge.isDrawn || allActions {
            let style = edge.isGraphed ? "bold" : "dashed"
            text +=
                "\"\(actions[edge.first].name)\" -> \"\(actions[edge.then].name)\" [ style = \(style)]\n"
        }
        return text + "}\n"
    }
}
