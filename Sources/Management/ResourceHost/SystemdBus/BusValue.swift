internal import CSystemd

/// An argument or result of a D-Bus method or signal.
///
/// - Source: D-Bus Specification, "Type System".
package enum BusValue: Sendable, Equatable {
    case bool(Bool)
    case int32(Int32)
    case uint32(UInt32)
    case uint64(UInt64)
    case string(String)
    case objectPath(String)
    /// An array. `of` is the signature of one element, such as `u` or `(sv)`.
    case array(of: String, [BusValue])
    /// A structure. An entry of a dictionary is also read as one.
    case structure([BusValue])
    /// A value that carries its type. It is only for sending: a variant that is received is replaced by its content.
    indirect case variant(BusValue)
    /// A received value of a type that Lockstep has no use for.
    case other

    /// Returns a list of unit properties, with the signature `a(sv)`.
    package static func properties(_ properties: [(name: String, value: BusValue)]) -> BusValue {
        .array(of: "(sv)", properties.map { .structure([.string($0.name), .variant($0.value)]) })
    }

    /// The text of a string or an object path.
    package var text: String? {
        switch self {
        case .string(let text), .objectPath(let text): text
        default: nil
        }
    }

    /// The value of an integer that is not negative.
    package var number: UInt64? {
        switch self {
        case .int32(let number): UInt64(exactly: number)
        case .uint32(let number): UInt64(number)
        case .uint64(let number): number
        default: nil
        }
    }

    /// The elements of an array or the fields of a structure. Other values have none.
    package var elements: [BusValue] {
        switch self {
        case .array(_, let elements), .structure(let elements): elements
        default: []
        }
    }

    /// The entries of an `a{sv}` or `a(sv)` by name.
    package var dictionary: [String: BusValue] {
        var result: [String: BusValue] = [:]
        for entry in elements.map(\.elements) where entry.count == 2 {
            if let name = entry[0].text { result[name] = entry[1] }
        }
        return result
    }

    private var signature: String {
        switch self {
        case .bool: "b"
        case .int32: "i"
        case .uint32: "u"
        case .uint64: "t"
        case .string: "s"
        case .objectPath: "o"
        case .array(let element, _): "a" + element
        case .structure(let fields): "(" + fields.map(\.signature).joined() + ")"
        case .variant: "v"
        case .other: ""
        }
    }

    // MARK: - Messages

    /// Appends the value to a message, and returns whether it is valid.
    func append(to message: OpaquePointer) -> Bool {
        func basic(_ value: some BitwiseCopyable) -> Bool {
            withUnsafeBytes(of: value) { sd_bus_message_append_basic(message, code, $0.baseAddress) >= 0 }
        }
        func container(_ type: Unicode.Scalar, _ contents: String, _ values: [BusValue]) -> Bool {
            sd_bus_message_open_container(message, CChar(UInt8(ascii: type)), contents) >= 0
                && values.allSatisfy { $0.append(to: message) } && sd_bus_message_close_container(message) >= 0
        }
        switch self {
        case .bool(let value): return basic(Int32(value ? 1 : 0))
        case .int32(let value): return basic(value)
        case .uint32(let value): return basic(value)
        case .uint64(let value): return basic(value)
        case .string(let text), .objectPath(let text):
            return !text.utf8.contains(0) && sd_bus_message_append_basic(message, code, text) >= 0
        case .array(let element, let values): return container("a", element, values)
        case .structure(let fields): return container("r", fields.map(\.signature).joined(), fields)
        case .variant(let value): return container("v", value.signature, [value])
        case .other: return false
        }
    }

    private var code: CChar { CChar(signature.utf8.first ?? 0) }

    /// Reads the rest of a message, or of the container that has been entered. sd-bus limits the depth of nesting.
    static func readAll(from message: OpaquePointer) -> [BusValue] {
        var values: [BusValue] = []
        while let value = read(from: message) { values.append(value) }
        return values
    }

    private static func read(from message: OpaquePointer) -> BusValue? {
        var (code, contents): (CChar, UnsafePointer<CChar>?) = (0, nil)
        guard sd_bus_message_peek_type(message, &code, &contents) > 0 else { return nil }
        let type = Unicode.Scalar(UInt8(truncatingIfNeeded: code))
        func basic<Value: BitwiseCopyable>(_ initial: Value) -> Value? {
            var value = initial
            let result = withUnsafeMutableBytes(of: &value) { sd_bus_message_read_basic(message, code, $0.baseAddress) }
            return result > 0 ? value : nil
        }
        switch type {
        case "b": return basic(Int32(0)).map { .bool($0 != 0) }
        case "i": return basic(Int32(0)).map(BusValue.int32)
        case "u": return basic(UInt32(0)).map(BusValue.uint32)
        case "t": return basic(UInt64(0)).map(BusValue.uint64)
        case "s", "o":
            guard let text = basic(UnsafePointer<CChar>?.none) ?? nil else { return nil }
            return type == "s" ? .string(String(cString: text)) : .objectPath(String(cString: text))
        case "a", "r", "e", "v":
            let signature = contents.map { String(cString: $0) } ?? ""
            guard sd_bus_message_enter_container(message, code, signature) > 0 else { return nil }
            let values = readAll(from: message)
            guard sd_bus_message_exit_container(message) >= 0 else { return nil }
            return type == "a" ? .array(of: signature, values) : type == "v" ? values.first : .structure(values)
        default: return basic(UInt64(0)).map { _ in .other }
        }
    }
}
