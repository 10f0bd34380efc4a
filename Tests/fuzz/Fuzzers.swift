internal import Basics
internal import CIBReading
internal import Glibc
internal import HTTPMessages
internal import JSONText
internal import XMLTree

/// By the name in the environment variable `FUZZER`. Besides the properties that each checks, none may trap or hang.
private let fuzzers: [String: @Sendable ([UInt8]) -> Void] = [
    "http": fuzzHTTP, "json": fuzzJSON, "xml": fuzzXML, "ipc": fuzzIPC, "cib": fuzzCIB, "pattern": fuzzPattern,
    "reader": fuzzReader, "kronosnet": fuzzKronosnet, "totem": fuzzTotem,
]
private let chosen = getenv("FUZZER").flatMap { fuzzers[String(cString: $0)] }

@_cdecl("LLVMFuzzerTestOneInput")
public func testOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    require(chosen != nil, "set FUZZER to one of \(fuzzers.keys.sorted())")
    chosen?(Array(UnsafeBufferPointer(start: start, count: count)))
    return 0
}

func require(_ property: Bool, _ message: @autoclosure () -> String) {
    precondition(property, message())
}

/// What is read does not depend on the pieces in which it arrives, except for how much of an oversized body is seen.
private func fuzzHTTP(_ input: [UInt8]) {
    func read(pieceSize: Int) -> (heads: [HTTPHead<RequestLine>], body: [UInt8], failure: Int?) {
        let reader = HTTPReader<RequestLine>(headLimit: 1024, bodyLimit: 1024)
        var (heads, body) = ([HTTPHead<RequestLine>](), [UInt8]())
        for start in stride(from: 0, to: input.count, by: pieceSize) {
            reader.append(input[start...].prefix(pieceSize))
            do throws(HTTPFailure) {
                while let part = try reader.next() {
                    if case .head(let head) = part { heads.append(head) }
                    if case .body(let bytes) = part { body += bytes }
                }
            } catch { return (heads, error.status == 413 ? [] : body, error.status) }
        }
        return (heads, body, nil)
    }
    require(read(pieceSize: 1 << 20) == read(pieceSize: 7), "the pieces change what is read")
}

/// What is accepted can be written and read again.
private func fuzzJSON(_ input: [UInt8]) {
    guard let text = try? JSON(parsingUntrusted: input, valueLimit: 1000).text else { return }
    require((try? JSON(parsing: text.utf8))?.text == text, "cannot read again: \(text)")
}

/// The same for XML.
private func fuzzXML(_ input: [UInt8]) {
    _ = try? XMLElement(parsing: input)
    if let element = try? XMLElement(parsingUntrusted: input) { requireReadable(element) }
}

func requireReadable(_ element: XMLElement) {
    for text in [element.compact(), element.formatted()] {
        require((try? XMLElement(parsing: text))?.elementCount == element.elementCount, "cannot read again: \(text)")
    }
}

/// Messages of a program to Pacemaker's sockets, separated by the byte 0xFF twice. None is longer than it was announced to be.
private func fuzzIPC(_ input: [UInt8]) {
    var reading = IPCMessageReader()
    for message in input.split(separator: [0xFF, 0xFF]) {
        let size = reading.textSize(with: message)
        guard let (_, content) = try? reading.read(message) else { continue }
        require(content.elementCount * 4 <= size, "a message is longer than the \(size) bytes that were announced")
        requireReadable(content)
    }
}

private let searched = (try? XMLElement(parsing: "<a x='1'>t<b id='1' y='z z'/><c><b id='2'>3</b><b/></c></a>"))
    .map { XPathDocument($0) }

/// A client's XPath expression or regular expression.
private func fuzzPattern(_ input: [UInt8]) {
    let text = String(decoding: input, as: UTF8.self)
    _ = try? BoundedPattern(text).matches("fail-count-web#start_0")
    if let pattern = try? BoundedPattern(text, isForCaptures: true) {
        require(pattern.matches("web-1") == (pattern.captures(in: "web-1") != nil), "a match has no captures")
    }
    var budget = WorkBudget(steps: 100_000)
    guard let searched, let paths = try? searched.select(xpath: text, budget: &budget) else { return }
    for path in paths { _ = searched.root.element(at: path) }
    require(zip(paths, paths.dropFirst()).allSatisfy { $0.lexicographicallyPrecedes($1) }, "not in document order")
}

/// Any XML as a CIB, valid or not. No parameter of a resource has two values.
private func fuzzReader(_ input: [UInt8]) {
    guard let cib = try? XMLElement(parsingUntrusted: input), let configuration = cib.child("configuration") else {
        return
    }
    let reader = ConfigurationReader(configuration, in: cib, clock: CivilClock(now: WallTime(seconds: 1_800_000_000)))
    _ = reader.isInMaintenance(node: "n1")
    for primitive in reader.primitives() {
        let names = reader.parameters(of: primitive, on: "n1").map(\.name)
        require(Set(names).count == names.count, "a parameter is repeated: \(names)")
        _ = reader.bannedNodes(of: primitive)
    }
    for resource in StatusSection(inCIB: cib).nodes.flatMap(\.activeResources) { _ = resource.hasFailed }
}
