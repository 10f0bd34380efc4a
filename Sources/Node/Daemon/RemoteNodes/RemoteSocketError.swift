/// An error that prevents a connection from opening or ends it.
struct RemoteSocketError: Error, Sendable, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
