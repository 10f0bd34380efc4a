/// What an address or route needs from a network interface.
struct LinkCondition: Equatable {
    let link: String
    private let isUp: Bool
    /// Whether the interface has an address of its own, from which agents derive the network of a virtual address.
    private let hasOwnAddress: Bool

    /// Reads the condition of the interface that has the name or address `name`.
    ///
    /// - Parameters:
    ///   - table: The network table, as `KernelTable.read` returns it.
    ///   - watched: The addresses that belong to resources.
    init(of name: String, in table: [String: String], watched: Set<String>) {
        let words = table[name]?.split(separator: " ") ?? []
        let link = words.count > 1 ? String(words[0]) : name
        self.link = link
        isUp = table[link] == "up"
        hasOwnAddress = table.contains { address, state in
            state.hasPrefix(link + " ") && !watched.contains(address) && !address.hasPrefix("fe80:")
        }
    }

    func isWorse(than other: LinkCondition) -> Bool { other.isUp && !isUp || other.hasOwnAddress && !hasOwnAddress }
}
