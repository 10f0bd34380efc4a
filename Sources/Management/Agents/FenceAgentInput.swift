internal import Basics

/// Returns the standard input of a fence agent: one `name=value` per line. An option with a line end is left out, because
/// the rest of it would be read as another option.
package func fenceAgentInput(_ options: [(String, String)]) -> [UInt8] {
    options.map { "\($0)=\($1)" }.filter { !$0.hasLineEnd && !$0.utf8.contains(0) }.flatMap { Array(($0 + "\n").utf8) }
}
