import Basics
import Testing

@testable import HTTPMessages

/// Feeds bytes to an HTTP reader in chunks of at most the given size, and describes everything that it parses.
private func read<Start>(
    _ bytes: [UInt8], with reader: HTTPReader<Start> = HTTPReader<RequestLine>(headLimit: 400, bodyLimit: 1000),
    piece: Int = .max, isClosed: Bool = false
) -> [String] {
    var (found, body, rest) = ([String](), [UInt8](), bytes[...])
    do throws(HTTPFailure) {
        while true {
            while let part = try reader.next() {
                switch part {
                case .head(let head): found.append("\(head)")
                case .body(let bytes): body.append(contentsOf: bytes)
                case .end:
                    found.append(String(decoding: body, as: UTF8.self))
                    body = []
                }
            }
            guard !rest.isEmpty || (isClosed && reader.close()) else { return found + (body.isEmpty ? [] : ["…"]) }
            reader.append(rest.prefix(piece))
            rest = rest.dropFirst(piece)
        }
    } catch { return found + ["\(error.status)"] }
}

private let examples = [
    "GET /v1/status HTTP/1.1\r\nHost: x\r\n\r\n",
    "\r\nPOST /a?b=%20c HTTP/1.1\r\nHost:x \r\nContent-Length: 3\r\n\r\nabcHEAD / HTTP/1.0\r\n\r\n",
    "POST /a HTTP/1.1\r\nTransfer-Encoding: Chunked\r\nConnection: a , Close\r\n\r\n3;x=y\r\nabc\r\n00B\r\n0123456789a\r\n0\r\nT: v"
        + "\r\n\r\nGET /b HTTP/1.1\r\n\r\n",
]

@Suite struct HTTPReaderTests {
    @Test func chunkedAndPipelinedRequestsAreParsedInOrder() throws {
        let reader = HTTPReader<RequestLine>()
        reader.append(Array(examples[2].utf8)[...])
        guard case .head(let head) = try reader.next() else {
            Issue.record("no head")
            return
        }
        #expect(head.start.method == "POST" && head.start.target == "/a" && !head.start.isHTTP10)
        #expect(head.values("transfer-encoding") == ["Chunked"] && head.values("host") == [])
        #expect(head.lists("close", in: "connection") && !head.lists("clos", in: "connection"))
        #expect(try reader.next() == .body(Array("abc".utf8)[...]))
        #expect(try reader.next() == .body(Array("0123456789a".utf8)[...]))
        #expect(try reader.next() == .end)
        #expect(read(Array(examples[2].utf8)).count == 4 && read(Array(examples[1].utf8)).count == 4)
    }

    /// What could be understood in two ways, or is longer than allowed, is refused; the number is the status.
    @Test(arguments: [
        ("garbage", "400"), ("GET /", "505"), ("CONNECT a:1 HTTP/1.1\r\nContent-Length: 3", "501"),
        (" GET / HTTP/1.1", "400"),
        ("GET / HTTP/1.1 ", "505"), ("GET /ä HTTP/1.1", "400"), ("G(T / HTTP/1.1", "400"), ("GET / HTTP/1.x", "505"),
        ("PRI * HTTP/2.0\r\n\r\nSM", "400"), ("GET / HTTP/2.0", "505"), ("GET / HTTP/11.1", "505"),
        ("GET / http/1.1", "400"),
        ("GET / HTTP/1.1\r\nX", "400"), ("GET / HTTP/1.1\r\n: a", "400"), ("GET / HTTP/1.1\r\nX : a", "400"),
        ("GET / HTTP/1.1\r\nX: a\r\n b", "400"), ("GET / HTTP/1.1\nX: a", "505"),
        ("GET / HTTP/1.1\r\nX: a\nY: b", "400"),
        ("GET / HTTP/1.1\r\nX: a\rY: b", "400"),
        ("GET / HTTP/1.1\r\nX: \0", "400"), ("GET /\(String(repeating: "a", count: 400)) HTTP/1.1", "431"),
        ("GET / HTTP/1.1\(String(repeating: "\r\nX: a", count: 80))", "431"),
        ("POST / HTTP/1.1\r\nContent-Length: 3\r\nTransfer-Encoding: chunked", "400"),
        ("POST / HTTP/1.1\r\nContent-Length: 3\r\nContent-Length: 3", "400"),
        ("POST / HTTP/1.1\r\nContent-Length: 3, 3", "400"), ("POST / HTTP/1.1\r\nContent-Length: +3", "400"),
        ("POST / HTTP/1.1\r\nContent-Length: -1", "400"), ("POST / HTTP/1.1\r\nContent-Length:", "400"),
        ("POST / HTTP/1.1\r\nContent-Length: 1001", "413"),
        ("POST / HTTP/1.1\r\nContent-Length: 99999999999999999999", "400"),
        ("POST / HTTP/1.1\r\nContent-Length: 9999999999999999999", "413"),
        ("GET / HTTP/1.1\r\nX:\(String(repeating: " ", count: 400))a", "431"),
        (String(repeating: "\r\n", count: 200), "431"),
        ("GET / HTTP/1.1\r\nX: a\(String(repeating: "\u{301}", count: 31))", "400"),
        ("POST / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked", "501"),
        ("POST / HTTP/1.1\r\nTransfer-Encoding: xchunked", "501"), ("POST / HTTP/1.1\r\nTransfer-Encoding:", "501"),
        ("POST / HTTP/1.0\r\nTransfer-Encoding: chunked", "400"),
    ])
    func invalidRequestHeaderIsRejectedWithTheAppropriateHTTPStatus(_ head: String, _ status: String) {
        #expect(read(Array((head + "\r\n\r\n").utf8)).last == status)
    }

    @Test(arguments: [
        ("", "400"), ("-1", "400"), ("0x3", "400"), ("3 3", "400"), ("3\r\nabcd", "400"), ("3\r\nabc\n0", "400"),
        ("ffffffffffffffffff", "400"), ("3E8\r\n\(String(repeating: "a", count: 1000))\r\n1\r\na", "413"),
        ("0\r\n\(String(repeating: "X: a\r\n", count: 80))", "431"), ("1;\(String(repeating: "a", count: 400))", "431"),
    ])
    func malformedOrOversizedChunkIsRejected(_ chunks: String, _ status: String) {
        let text = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n\(chunks)\r\n"
        #expect(read(Array(text.utf8)).last == status)
    }

    /// `curl --http2` and Java's client make such an offer, and continue with HTTP/1.1 if the server ignores it.
    @Test(arguments: [(1, false), (64, true), (5000, true)])
    func requestWithThousandsOfChunksIsRejectedIfTheyAreTiny(size: Int, isAccepted: Bool) {
        let data = String(repeating: "\n", count: size)
        let chunks = String(repeating: "\(String(size, radix: 16))\r\n\(data)\r\n", count: 2000)
        let text = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n\(chunks)0\r\n\r\n"
        let found = read(Array(text.utf8), with: HTTPReader<RequestLine>(), piece: 65536)
        #expect(found.last?.utf8.count == (isAccepted ? 2000 * size : "431".count))
    }

    @Test func readerKeepsParsingRequestsAfterAnUpgradeHeader() {
        let offer = "POST /a HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 2\r\n\r\n{}"
        #expect(read(Array((offer + offer).utf8)).filter { !$0.hasPrefix("HTTPHead") } == ["{}", "{}"])
    }

    @Test func headerValuesHaveNoSurroundingWhiteSpace() throws {
        let reader = HTTPReader<RequestLine>()
        reader.append(Array("GET / HTTP/1.1\r\nLockstep-User: \t guest \t\r\nEmpty: \r\n\r\n".utf8)[...])
        guard case .head(let head) = try reader.next() else {
            Issue.record("no head")
            return
        }
        #expect(head.values("lockstep-user") == ["guest"] && head.values("empty") == [""])
    }

    @Test func statusCodeAndHeadersDetermineWhereTheResponseBodyEnds() {
        func answer(_ text: String) -> [String] {
            read(Array(text.utf8), with: HTTPReader<StatusLine>(), isClosed: true).filter { !$0.hasPrefix("HTTPHead") }
        }
        #expect(answer("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}") == ["{}"])
        #expect(answer("HTTP/1.0 200\r\n\r\nto the end") == ["to the end"])
        #expect(answer("HTTP/1.1 204 No Content\r\n\r\n") == [""])
        #expect(answer("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n{}") == ["…"])
        #expect(answer("HTTP/1.1 1000 OK\r\n\r\n") == ["400"] && answer("HTTP/2 200\r\n\r\n") == ["505"])
    }

    /// Whatever arrives, nothing traps, and the pieces in which it comes make no difference.
    @Test func parseResultDoesNotDependOnHowTheInputIsSplit() {
        var generator = SeededGenerator(seed: 9)
        var acceptedCount = 0
        for _ in 0..<1000 {
            var bytes = Array(examples[generator.below(examples.count)].utf8)
            for _ in 0..<generator.below(4) {
                let place = generator.below(bytes.count)
                switch generator.below(4) {
                case 0: bytes[place] = UInt8(generator.below(256))
                case 1: bytes.replaceSubrange(place..<min(place + 1 + generator.below(9), bytes.count), with: [32])
                case 2: bytes.insert(Array("\r\n:0 ,;f".utf8)[generator.below(8)], at: place)
                default: bytes.insert(contentsOf: bytes[place...].prefix(generator.below(40)), at: place)
                }
            }
            let whole = read(bytes)
            #expect(whole == read(bytes, piece: 1 + generator.below(9)), "\(String(decoding: bytes, as: UTF8.self))")
            if whole.last?.count != 3 { acceptedCount += 1 }
        }
        #expect(acceptedCount > 200 && acceptedCount < 800)
    }
}
