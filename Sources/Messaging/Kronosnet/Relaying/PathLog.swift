internal import Basics

/// Decides which changes of the path to one peer are worth a log message.
struct PathLog {
    private var relay: NodeID?
    private var isSeparated = false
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

    /// Returns a warning if the peer is running, but has just turned out to be beyond the reach of any relay. Otherwise
    /// its departure would look like a power failure.
    mutating func separation(from peer: NodeID, of node: NodeID, in matrix: LinkMatrix) -> String? {
        func holds(_ path: PathReading?, works: Bool) -> Bool { path?.isSteady == true && path?.works == works }
        let observer =
            holds(matrix.path(from: node, to: peer), works: false)
            ? matrix.reports[node]?.paths.first { $0.works && holds(matrix.path(from: $0.peer, to: peer), works: true) }
            : nil
        defer { isSeparated = observer != nil }
        guard let observer, !isSeparated else { return nil }
        return "node \(peer) answers node \(observer.peer), but not this node, and no node can relay between them; "
            + "they cannot both be members. To see the faults, run: crm cluster network"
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
