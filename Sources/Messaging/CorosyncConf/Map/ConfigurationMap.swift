/// The configuration map (cmap): typed values, sorted by key.
///
/// This is a plain value. Each mutation returns a ``MapChange``, which the owner passes on to clients that track the
/// key.
///
/// - Source: cmap_overview(3), cmap_keys(8).
package struct ConfigurationMap: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package var key: String
        package var value: MapValue

        package init(key: String, value: MapValue) {
            self.key = key
            self.value = value
        }
    }

    /// The allowed key lengths, in bytes.
    package static let keyLengths = 3...255
    /// The maximum number of keys. Clients can create keys, and each one uses memory until the daemon exits.
    package static let countLimit = 65_536

    /// All keys with their values, sorted bytewise by key.
    package private(set) var entries: [Entry] = []
    private var readOnly = ReadOnlyKeys()

    package init() {}

    /// Creates an empty map in which clients may not change the keys in `readOnly`.
    package init(readOnly: ReadOnlyKeys) { self.readOnly = readOnly }

    /// Returns whether a key name is valid: 3 to 255 letters, digits and `._-/:`.
    package static func isValid(key: String) -> Bool {
        keyLengths.contains(key.utf8.count) && key.utf8.allSatisfy(isValid(byte:))
    }

    private static func isValid(byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "-")...UInt8(ascii: ":"), UInt8(ascii: "_"):
            true  // The second range is "-", ".", "/", the digits and ":".
        default: false
        }
    }

    package subscript(key: String) -> MapValue? {
        let place = place(of: key)
        return isTaken(place, by: key) ? entries[place].value : nil
    }

    /// Returns whether clients are forbidden to change the key.
    package func isReadOnly(_ key: String) -> Bool { readOnly.contains(key) }

    /// Sets a value, even if the key is read-only for clients.
    ///
    /// - Returns: the change, or `nil` if the key already has that value.
    @discardableResult
    package mutating func set(_ key: String, to value: MapValue) throws(MapFailure) -> MapChange? {
        let place = place(of: key)
        if isTaken(place, by: key) {
            let old = entries[place].value
            if old == value { return nil }
            entries[place].value = value
            return MapChange(key: key, old: old, new: value)
        }
        guard Self.isValid(key: key) else { throw .invalidKey }
        guard entries.count < Self.countLimit else { throw .tooManyKeys }
        entries.insert(Entry(key: key, value: value), at: place)
        return MapChange(key: key, old: nil, new: value)
    }

    /// Removes a key, even if it is read-only for clients. Returns the change, or `nil` if the key does not exist.
    @discardableResult
    package mutating func remove(_ key: String) -> MapChange? {
        let place = place(of: key)
        guard isTaken(place, by: key) else { return nil }
        return MapChange(key: key, old: entries.remove(at: place).value, new: nil)
    }

    /// Returns the entries whose keys start with `prefix`, in order. An empty prefix matches all entries.
    package func entries(withPrefix prefix: String) -> ArraySlice<Entry> {
        let first = place(of: prefix)
        var end = first
        while end < entries.count, entries[end].key.utf8.starts(with: prefix.utf8) { end += 1 }
        return entries[first..<end]
    }

    /// Returns the entry that follows `key`, or `nil` if there is none.
    package func key(after key: String) -> Entry? {
        var place = place(of: key)
        if isTaken(place, by: key) { place += 1 }
        return place < entries.count ? entries[place] : nil
    }

    private func isTaken(_ place: Int, by key: String) -> Bool { place < entries.count && entries[place].key == key }

    /// Returns the index of the key, or the index at which it would be inserted.
    private func place(of key: String) -> Int {
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = low + (high - low) / 2
            if entries[middle].key.utf8.lexicographicallyPrecedes(key.utf8) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

/// The reason why a key could not be set.
package enum MapFailure: Error, Sendable, Equatable {
    /// The name is too short, too long, or contains characters other than letters, digits and `._-/:`.
    case invalidKey
    case tooManyKeys
}

/// One change to a cmap key. `old` is `nil` if the key was added, and `new` is `nil` if it was removed.
package struct MapChange: Sendable, Equatable {
    package var key: String
    package var old: MapValue?
    package var new: MapValue?
}

extension ConfigurationMap {
    /// Makes all keys that start with one of `prefixes` match `other`, by adding, changing or removing them.
    ///
    /// - Parameter kept: keys to leave unchanged.
    /// - Returns: the changes, with removals before additions and modifications.
    package mutating func replace(
        prefixes: [String], with other: ConfigurationMap, keeping kept: Set<String> = []
    ) -> [MapChange] {
        var changes: [MapChange] = []
        for prefix in prefixes {
            for entry in entries(withPrefix: prefix) where other[entry.key] == nil && !kept.contains(entry.key) {
                if let change = remove(entry.key) { changes.append(change) }
            }
        }
        for prefix in prefixes {
            for entry in other.entries(withPrefix: prefix) where !kept.contains(entry.key) {
                if let change = try? set(entry.key, to: entry.value) { changes.append(change) }
            }
        }
        return changes
    }
}
