/// A hash table keyed by connection ID, optimized for sequentially assigned IDs.
///
/// Every message requires several lookups. The standard `Dictionary`, which must resist attacker-chosen keys, is ten
/// times slower.
struct ClientTable<Value: Sendable>: Sendable {
    private struct Entry {
        let id: ClientID
        var value: Value
    }

    private var entries: [Entry] = []
    /// The hash table's slots. Each holds an index into `entries`, or -1 if it is empty. The number of slots is a power
    /// of two, and at most half are in use. Collisions are resolved by linear probing.
    private var places = [Int32](repeating: -1, count: 16)

    var count: Int { entries.count }
    /// The values, in no particular order.
    var values: [Value] { entries.map(\.value) }

    subscript(id: ClientID) -> Value? {
        get {
            let index = self.index(atPlace: place(of: id))
            return index < 0 ? nil : entries[index].value
        }
        set {
            let place = place(of: id)
            let index = self.index(atPlace: place)
            switch (newValue, index < 0) {
            case (let value?, false): entries[index].value = value
            case (let value?, true): add(Entry(id: id, value: value), at: place)
            case (nil, false): remove(index, at: place)
            case (nil, true): break
            }
        }
    }

    /// Modifies a client's value in place. Does nothing if the client is not in the table.
    mutating func update(_ id: ClientID, _ change: (inout Value) -> Void) {
        let index = self.index(atPlace: place(of: id))
        if index >= 0 { change(&entries[index].value) }
    }

    /// Returns the result of calling `look` on a client's value, without copying that value. Returns `nil` if the
    /// client is not in the table.
    func read<Part>(_ id: ClientID, _ look: (borrowing Value) -> Part) -> Part? {
        let index = self.index(atPlace: place(of: id))
        return index < 0 ? nil : look(entries[index].value)
    }

    @discardableResult
    mutating func removeValue(forKey id: ClientID) -> Value? {
        let removed = self[id]
        self[id] = nil
        return removed
    }

    private func index(atPlace place: Int) -> Int { Int(places[place]) }
    /// The odd factor keeps sequential IDs apart. In one unbroken run of slots, each removal would scan all later ones.
    private func home(_ id: ClientID) -> Int { Int(truncatingIfNeeded: id.rawValue &* 40_503) & (places.count - 1) }
    private func next(_ place: Int) -> Int { (place + 1) & (places.count - 1) }

    /// Returns the index of the hash table slot that holds this client ID, or of the free slot where it would be
    /// inserted.
    private func place(of id: ClientID) -> Int {
        var place = home(id)
        while places[place] >= 0, entries[index(atPlace: place)].id != id { place = next(place) }
        return place
    }

    private mutating func add(_ entry: Entry, at place: Int) {
        places[place] = Int32(entries.count)
        entries.append(entry)
        if entries.count * 2 > places.count {
            places = [Int32](repeating: -1, count: places.count * 2)
            for index in entries.indices { places[self.place(of: entries[index].id)] = Int32(index) }
        }
    }

    /// Removes `entries[index]`, which the hash table slot `place` refers to. The last entry moves into the freed
    /// position.
    private mutating func remove(_ index: Int, at place: Int) {
        let last = entries.count - 1
        if index < last {
            places[self.place(of: entries[last].id)] = Int32(index)
            entries.swapAt(index, last)
        }
        places[place] = -1
        entries.removeLast()
        closeGap(at: place)
    }

    /// Shifts later entries back, so that the freed slot does not break their probe sequences.
    private mutating func closeGap(at start: Int) {
        var gap = start
        var place = next(gap)
        let mask = places.count - 1
        while places[place] >= 0 {
            let home = home(entries[index(atPlace: place)].id)
            if (place - home) & mask >= (place - gap) & mask {
                places[gap] = places[place]
                places[place] = -1
                gap = place
            }
            place = next(place)
        }
    }
}
