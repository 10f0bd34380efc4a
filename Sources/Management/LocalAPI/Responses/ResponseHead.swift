internal import APIMessages

/// What an answer of HTTP says before its body.
struct ResponseHead {
    private var status: Int
    private var fields: [(name: String, value: String)]

    /// - Parameter isOldVersion: whether the client speaks HTTP/1.0, where a connection ends unless both sides say otherwise.
    init(_ answer: Answer, keepsAlive: Bool, isOldVersion: Bool) {
        status = answer.status
        fields = [("Content-Type", answer.contentType), ("Content-Length", String(answer.body.count))]
        if !keepsAlive {
            fields.append(("Connection", "close"))
        } else if isOldVersion {
            fields.append(("Connection", "keep-alive"))
        }
    }

    /// The event stream's: nobody knows its length, so it comes in chunks, or ends with the connection.
    init(streamTo isOldVersion: Bool) {
        status = 200
        fields = [("Content-Type", "application/x-ndjson")]
        fields.append(isOldVersion ? ("Connection", "close") : ("Transfer-Encoding", "chunked"))
    }

    var bytes: [UInt8] {
        var text = "HTTP/1.1 \(status) \(Self.phrase(status))\r\n"
        for field in fields { text += "\(field.name): \(field.value)\r\n" }
        return Array((text + "\r\n").utf8)
    }

    /// What people read beside the number; programs do not.
    private static func phrase(_ status: Int) -> String {
        switch status {
        case 200: "OK"
        case 400: "Bad Request"
        case 403: "Forbidden"
        case 404: "Not Found"
        case 405: "Method Not Allowed"
        case 409: "Conflict"
        case 413: "Content Too Large"
        case 417: "Expectation Failed"
        case 422: "Unprocessable Content"
        case 431: "Request Header Fields Too Large"
        case 500: "Internal Server Error"
        case 501: "Not Implemented"
        case 503: "Service Unavailable"
        case 505: "HTTP Version Not Supported"
        default: ""
        }
    }
}
