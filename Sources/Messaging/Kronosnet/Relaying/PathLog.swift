internal import ClusterTypes

/// Decides which changes of the path to one peer are worth a log message.
struct PathLog {
    private var relay: NodeID?
    private var links: [UInt8: LinkReading] = [:]

    /// Returns the messages for what has changed since the last call.
    mutating func messages(for path: PathReading) -> [(level: LogLevel, text: String)] {
        var messages: [(level: LogLevel, text: String)] = []
        if path.isSteady, path.relay != relay {
            relay = path.relay
            if let relay {
                messages.append((.warning, "no link to node \(path.peer) is good; traffic goes through node \(relay)"))
            } else if path.isDirect {
                messages.append((.notice, "traffic to node \(path.peer) is no longer relayed"))
            }
        }
        for link in path.links where link.state != .down {
            let old = links.updateValue(link, forKey: link.number) ?? LinkReading(number: link.number, state: .up)
            messages += Self.changes(from: old, to: link).map { ($0, "link \(link.number) to node \(path.peer) \($1)") }
        }
        return messages
    }

    private static func changes(from old: LinkReading, to new: LinkReading) -> [(LogLevel, String)] {
        var changes: [(LogLevel, String)] = []
        if new.isLossy != old.isLossy {
            changes.append(new.isLossy ? (.warning, "is losing packets") : (.notice, "is no longer losing packets"))
        }
        if new.dropsLargePackets, new.mtu != old.mtu {
            let text = "drops packets of more than \(new.mtu) bytes, although the MTU is \(new.interfaceMTU)"
            changes.append((.warning, text + "; sending smaller packets"))
        } else if old.dropsLargePackets, !new.dropsLargePackets {
            changes.append((.notice, "carries packets up to its MTU again"))
        }
        return changes
    }
}
