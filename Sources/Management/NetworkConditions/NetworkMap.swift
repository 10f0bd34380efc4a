package import Basics
package import JSONText

/// The link matrix with the names of the nodes, as `GET /v1/network` returns it. It is empty if the transport has none.
package struct NetworkMap: Sendable, Equatable {
    package struct Node: Sendable, Equatable {
        package var name: String
        /// Whether a running node receives packets from it.
        package var isRunning: Bool

        package init(name: String, isRunning: Bool = true) {
            self.name = name
            self.isRunning = isRunning
        }
    }

    /// What one node has measured about its links to another.
    package struct Path: Sendable, Equatable {
        package var from: String
        package var to: String
        package var relay: String?
        package var links: [LinkReading]

        package init(from: String, to: String, relay: String? = nil, links: [LinkReading]) {
            self.from = from
            self.to = to
            self.relay = relay
            self.links = links
        }
    }

    /// All configured nodes, in ascending order of their IDs.
    package var nodes: [Node]
    /// A node that is not running, or that runs Corosync, has no paths of its own.
    package var paths: [Path]

    package init(nodes: [Node] = [], paths: [Path] = []) {
        self.nodes = nodes
        self.paths = paths
    }

    /// Removes the nodes that a user may not see.
    package mutating func hideNodes(where isHidden: (String) -> Bool) {
        nodes.removeAll { isHidden($0.name) }
        paths.removeAll { isHidden($0.from) || isHidden($0.to) }
    }

    /// Returns the JSON form, optionally with the sentences that describe the faults.
    package func json(warnings: [String]? = nil) -> JSON {
        let nodes = nodes.map { JSON.object(["name": .string($0.name), "running": .bool($0.isRunning)]) }
        let paths = paths.map { path in
            JSON.object([
                "from": .string(path.from), "to": .string(path.to), "relay": path.relay.map(JSON.string) ?? .null,
                "links": .array(path.links.map(\.json)),
            ])
        }
        return .object(["nodes": .array(nodes), "paths": .array(paths), "warnings": warnings.map { JSON($0) }])
    }

    package init(_ json: JSON) {
        nodes = (json["nodes"]?.array ?? []).compactMap { node in
            node["name"]?.string.map { Node(name: $0, isRunning: node["running"]?.bool ?? false) }
        }
        paths = (json["paths"]?.array ?? []).compactMap { path in
            guard let from = path["from"]?.string, let to = path["to"]?.string else { return nil }
            let links = (path["links"]?.array ?? []).compactMap(LinkReading.init)
            return Path(from: from, to: to, relay: path["relay"]?.string, links: links)
        }
    }
}

extension LinkReading.State {
    package var name: String {
        switch self {
        case .up: "up"
        case .held: "held"
        case .down: "down"
        }
    }
}

extension LinkReading {
    /// `roundTrip` in whole microseconds.
    package var roundTripMicroseconds: Int { Int(roundTrip / .microseconds(1) + 0.5) }

    fileprivate var json: JSON {
        .object([
            "number": JSON(number), "state": .string(state.name), "in_use": .bool(isInUse),
            "receives": .bool(hearsPeer), "lossy": .bool(isLossy), "loss_percent": JSON(lossPercent),
            "round_trip_us": JSON(roundTripMicroseconds), "mtu": JSON(mtu), "interface_mtu": JSON(interfaceMTU),
            "recent_failures": JSON(recentFailures),
        ])
    }

    fileprivate init?(_ json: JSON) {
        guard let state = [State.up, .held, .down].first(where: { $0.name == json["state"]?.string }) else {
            return nil
        }
        self.init(number: UInt8(clamping: json.number("number")), state: state)
        isInUse = json["in_use"]?.bool ?? false
        hearsPeer = json["receives"]?.bool ?? false
        isLossy = json["lossy"]?.bool ?? false
        lossPercent = UInt8(clamping: json.number("loss_percent"))
        roundTrip = .microseconds(Int32(clamping: json.number("round_trip_us")))
        (mtu, interfaceMTU) = (json.number("mtu"), json.number("interface_mtu"))
        recentFailures = UInt8(clamping: json.number("recent_failures"))
    }
}
