internal import NIOHTTP1

/// The reason why received data is not a valid or acceptable HTTP message.
package struct HTTPFailure: Error, Sendable, Equatable, CustomStringConvertible {
    /// The status code that a server responds with.
    package let status: Int
    package let description: String

    init(_ status: Int, _ description: String) {
        self.status = status
        self.description = description
    }

    /// Translates an error of SwiftNIO's decoder.
    init(decoderError error: any Error) {
        switch error as? HTTPParserError {
        case .invalidVersion: self.init(505, "the first line must specify HTTP/1.0 or HTTP/1.1, and end with CR LF")
        case .invalidMethod: self.init(400, "the request does not begin with a known HTTP method")
        case .invalidURL: self.init(400, "the request target contains an invalid character")
        case .invalidHeaderToken: self.init(400, "malformed header field: expected \"Name: value\"")
        case .invalidContentLength, .unexpectedContentLength:
            self.init(400, "Content-Length must be a single number, and cannot be combined with Transfer-Encoding")
        case .invalidChunkSize: self.init(400, "a chunk has no valid size")
        default: self.init(400, "malformed HTTP message")
        }
    }

    static func malformed(_ description: String) -> HTTPFailure { HTTPFailure(400, description) }
}
