package import CorosyncConf
internal import DequeModule

// Runtime setting changes that clients make through the map. Each change is applied first, and stored only if it
// succeeds.
extension CmapService {
    /// A client's request to change, through the cmap, a setting that takes effect at runtime, such as `totem.token`.
    struct Tuning: Sendable {
        var client: ClientID
        var key: String
        /// The new value; `nil` deletes the key.
        var value: MapValue?

        /// Extracts the setting change from a cmap request. Returns `nil` if the request does not change a runtime
        /// setting, or will be rejected for another reason.
        init?(_ request: CmapRequest, _ client: ClientID, _ map: ConfigurationMap) {
            switch request {
            case .set(let key, let value): (self.key, self.value) = (key, value)
            case .delete(let key) where map[key] != nil: self.key = key
            case .adjust(let key, let step):
                guard let value = map[key]?.adjusted(by: step) else { return nil }
                (self.key, self.value) = (key, value)
            case .setInvalid, .delete, .get, .iterate, .next, .endIteration, .track, .endTracking, .chooseMap:
                return nil
            }
            guard RuntimeOverrides.isRuntimeSetting(key), !map.isReadOnly(key) else { return nil }
            self.client = client
        }

        var function: UInt32 { value == nil ? CmapRequest.Function.delete : CmapRequest.Function.set }
    }

    mutating func begin(_ tuning: Tuning, into effects: inout [ServiceEffect]) {
        tunings.append(tuning)
        if tunings.count == 1 { tryNext(into: &effects) }
    }

    private func tryNext(into effects: inout [ServiceEffect]) {
        guard let tuning = tunings.first else { return }
        var changes = runtimeOverrides
        changes.set(tuning.key, to: tuning.value?.rendered)
        effects.append(.daemon(.tune(changes)))
    }

    /// Finishes the oldest queued setting change after the daemon has tried to apply it. Stores the new value if it was
    /// accepted, responds to the client, and starts the next change.
    ///
    /// - Parameter configured: the map for the new settings; `nil` if they were rejected.
    package mutating func tuned(_ configured: ConfigurationMap?, into effects: inout [ServiceEffect]) {
        guard !tunings.isEmpty else { return }
        let tuning = tunings.removeFirst()
        if let configured {
            runtimeOverrides.set(tuning.key, to: tuning.value?.rendered)
            let response =
                tuning.value.map { set(tuning.key, $0, into: &effects) } ?? delete(tuning.key, into: &effects)
            for change in map.replace(prefixes: ["runtime.config."], with: configured) {
                publish(change, into: &effects)
            }
            effects.append(.respond(response, to: tuning.client))
        } else {
            effects.append(.respond(ResponseHeader.status(tuning.function, .invalidParameter), to: tuning.client))
        }
        tryNext(into: &effects)
    }
}
