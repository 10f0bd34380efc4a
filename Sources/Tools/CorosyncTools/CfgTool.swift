internal import CorosyncConf
package import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import ToolSupport

/// Runs `corosync-cfgtool`, which shows links and nodes, reloads the configuration and stops daemons.
///
/// - Source: corosync-cfgtool(8) of corosync 3.1.
package func runCfgTool(_ arguments: [String], program: String, place: ServiceSocketLocation) -> Int32 {
    let context = ToolContext(program: program, place: place)
    do {
        let order = try CfgToolOptions(arguments, context)
        return try CfgTool(context: context).carryOut(order)
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private struct CfgTool {
    let context: ToolContext

    /// Performs the action and returns the exit status.
    func carryOut(_ order: CfgToolOptions) throws -> Int32 {
        switch order.action {
        case .help: context.console.write(CfgToolOptions.help)
        case .links: LinkReport(try observe()).showLinks(isBrief: order.isBrief, context)
        case .nodes: LinkReport(try observe()).showNodes(context)
        case .reload: return try reload()
        case .reopenLogs:
            let administration = try connect(named: true)
            do { try administration.reopenLogs() } catch {
                context.console.plainError("Could not reopen corosync logging files. Error \(error.name)")
                return Int32(error.rawValue)
            }
        case .shutDown: try shutDown(isForced: order.isForced)
        case .addresses(let node):
            let administration = try connect()
            guard let addresses = try? administration.addresses(of: node) else {
                context.console.plainError("Could not get node address for nodeid \(node)")
                return 1
            }
            context.console.print(addresses.map(AddressText.text).joined(separator: " "))
        case .kill(let node):
            context.console.print("Killing node \(node)")
            let administration = try connect()
            do { try administration.killNode(node, reason: "Killed by corosync-cfgtool") } catch {
                context.console.plainError("Could not kill node (error = \(error.name))")
                return 1
            }
        }
        return 0
    }

    /// Connects to the daemon's cfg service, or reports the error and exits.
    ///
    /// - Parameter named: whether to report an error by name instead of by number.
    private func connect(named: Bool = false) throws -> CfgClient {
        do { return try CfgClient(at: context.place) } catch {
            let text = named ? error.name : String(error.rawValue)
            context.console.plainError("Could not initialize corosync configuration API error \(text)")
            throw ToolExit.failure
        }
    }

    private func reload() throws -> Int32 {
        context.console.print("Reloading corosync.conf...")
        let administration = try connect(named: true)
        var status: Int32 = 0
        do {
            try administration.reload()
            context.console.print("Done")
        } catch {
            context.console.plainError("Could not reload configuration. Error \(error.name)")
            status = Int32(error.rawValue)
        }
        // Set by corosync since 3.1.8.
        if let message = try? CmapClient(at: context.place).get("config.reload_error_message").text {
            context.console.print("ERROR from reload: \(message) - see syslog for more information")
            context.console.plainError("Errors in applying config, corosync.conf might not match the running system")
            return 1
        }
        return status
    }

    private func shutDown(isForced: Bool) throws {
        let administration = try connect()
        context.console.print("Shutting down corosync")
        context.console.flush()
        for attempt in 1...30 {
            do { return try administration.shutDown(isForced: isForced) } catch {
                if error == .tryAgain, attempt < 30 {
                    sleep(1)
                    continue
                }
                context.console.plainError("Could not shutdown (error = \(error.rawValue))")
                return
            }
        }
    }

    private func observe() throws -> LinkObservations {
        let administration = try connect()
        let map: CmapClient
        do { map = try CmapClient(at: context.place) } catch {
            context.console.plainError("Could not initialize corosync cmap API error \(error.rawValue)")
            throw ToolExit.failure
        }
        let local: UInt32
        do { local = try administration.localNode() } catch {
            context.console.plainError("Could not get the local node id, the error is: \(error.rawValue)")
            throw ToolExit.failure
        }
        let nodes: [UInt32]
        do { nodes = try NodeListKeys(map).identifiers.sorted() } catch {
            context.console.plainError("Could not get nodelist from cmap. error \(error.rawValue)")
            throw ToolExit.failure
        }
        if nodes.isEmpty {
            context.console.plainError("No nodes found in nodelist")
            throw ToolExit.failure
        }
        var found: [LinkObservations.Node] = []
        for node in nodes {
            do { found.append(.init(id: node, status: try administration.status(of: node))) } catch {
                found.append(.init(id: node, status: nil, error: error))
            }
        }
        return LinkObservations(
            local: local, transport: (try? map.get("totem.transport").text) ?? "knet", nodes: found,
            linkTransports: LinkObservations.linkTransports(map))
    }
}
