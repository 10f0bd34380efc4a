internal import AISClient
internal import AISServices
internal import APIMessages
internal import Basics

/// What a request for a path below /v1/ais asks for.
///
/// - Source: docs/local-api.yaml.
enum AISRoute: Equatable {
    case list(Listing)
    case acquire(NamedLockRequest)
    case query(AISName)
    case watch(AISName)
    case checkpoint(SectionRequest)

    /// Decodes a request. It throws the same status codes as `Route`.
    init(method: String, target: String, body: [UInt8]) throws(RouteFailure) {
        guard let parts = URLParts(target) else { throw .malformedURL }
        var query = Query(parts)
        let path = Array(parts.path.dropFirst(2))
        let words = path.map { String(decoding: $0, as: UTF8.self) }
        func expect(_ methods: String...) throws(RouteFailure) {
            guard methods.contains(method) else { throw .wrongMethod(method, allowed: methods) }
        }
        switch (words.first, words.dropFirst(2).first, words.count) {
        case (let word?, _, 1):
            guard let listing = Listing(rawValue: word) else { throw Self.unknownPath(target) }
            try expect("GET")
            self = .list(listing)
        case ("locks", _, 2):
            try expect("GET", "POST")
            let name = try Self.name(path[1])
            if method == "POST" {
                self = .acquire(try Self.lockRequest(name, &query))
            } else {
                self = try query.takeFlag("watch") ? .watch(name) : .query(name)
            }
        case ("checkpoints", _, 2):
            try expect("DELETE", "GET")
            let name = try Self.name(path[1])
            self = .checkpoint(SectionRequest(method == "GET" ? .list(after: query.take("after")) : .unlink, name))
        case ("checkpoints", "sections", 4), ("checkpoints", "default-section", 3):
            try expect("DELETE", "GET", "PUT")
            let id = path.dropFirst(3).first ?? []
            var action: SectionRequest.Action = method == "GET" ? .get(id) : .delete(id)
            if method == "PUT" { action = .put(id, data: body, try Self.condition(&query)) }
            self = .checkpoint(SectionRequest(action, try Self.name(path[1])))
        default: throw Self.unknownPath(target)
        }
        // A misspelled condition must not turn into an unconditional write.
        try query.expectEnd()
        guard body.isEmpty || method == "PUT" else { throw .invalid("this request takes no body") }
    }

    private static func unknownPath(_ target: String) -> RouteFailure {
        .unknownPath(String(target.prefix { $0 != "?" }))
    }

    private static func name(_ bytes: [UInt8]) throws(RouteFailure) -> AISName {
        var reader = ByteReader(ByteWriter.bytes { $0.writeBytes(bytes) }[...])
        do { return try AISName(from: &reader) } catch {
            throw .invalid("a name must not be longer than \(AISName.lengthLimit) bytes")
        }
    }

    private static func lockRequest(_ name: AISName, _ query: inout Query) throws(RouteFailure) -> NamedLockRequest {
        var request = NamedLockRequest(name: name, lockID: NamedLockRequest.onlyLockID)
        request.mode = try query.takeFlag("shared") ? .shared : .exclusive
        request.label = query.takeText("label") ?? ""
        if let text = query.takeText("wait") {
            guard let seconds = Double(text), (0..<1e9).contains(seconds) else {
                throw .invalid("wait \"\(text)\": expected a number of seconds")
            }
            request.timeout = Int64(seconds * 1e9)
            request.noWait = seconds == 0
        }
        return request
    }

    private static func condition(_ query: inout Query) throws(RouteFailure) -> SectionRequest.Condition {
        let mustBeAbsent = try query.takeFlag("if-absent")
        guard let expected = query.take("if-equal") else { return mustBeAbsent ? .ifAbsent : .always }
        if mustBeAbsent { throw .invalid("if-absent and if-equal cannot be combined") }
        return .ifEqual(expected)
    }
}

/// The query parameters that have not been used yet.
private struct Query {
    private var parameters: [(name: [UInt8], value: [UInt8])]

    init(_ parts: URLParts) { parameters = parts.query }

    mutating func take(_ name: String) -> [UInt8]? {
        parameters.firstIndex { $0.name.elementsEqual(name.utf8) }.map { parameters.remove(at: $0).value }
    }

    mutating func takeText(_ name: String) -> String? { take(name).map { String(decoding: $0, as: UTF8.self) } }

    mutating func takeFlag(_ name: String) throws(RouteFailure) -> Bool {
        guard let flag = Bool(takeText(name) ?? "false") else { throw .invalid("\(name): expected true or false") }
        return flag
    }

    func expectEnd() throws(RouteFailure) {
        guard let name = parameters.first?.name else { return }
        throw .invalid("unknown or repeated query parameter \"\(PercentEncoding.encode(name))\"")
    }
}
