internal import ClusterTypes
internal import JSONText
package import ResourceManager

extension ClusterEvent {
    /// The event as a line of the event stream, with its newline.
    package var line: [UInt8] {
        var members = [
            JSON.Member("time", .number(Double(time.seconds) + Double(time.nanoseconds / 1_000_000) / 1000)),
            JSON.Member("event", .string(name)),
        ]
        for field in fields {
            let value: JSON =
                switch field.value {
                case .text(let text): .string(text)
                case .number(let number): .integer(Int64(number))
                case .flag(let flag): .bool(flag)
                case .list(let texts): .array(texts.map(JSON.string))
                }
            members.append(JSON.Member(field.name, value))
        }
        return Array((JSON.object(members).text + "\n").utf8)
    }
}
