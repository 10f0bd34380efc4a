/// The reason why received data is not a valid or acceptable HTTP message.
package struct HTTPFailure: Error, Sendable, Equatable, CustomStringConvertible {
    /// The status code that a server responds with.
    package let status: Int
    package let description: String

    init(_ status: Int, _ description: String) {
        self.status = status
        self.description = description
    }

    static func malformed(_ description: String) -> HTTPFailure { HTTPFailure(400, description) }
}
