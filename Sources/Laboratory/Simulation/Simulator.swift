/// Runs one simulation. The same options produce the same outcome on any computer.
package func simulate(_ options: SimulationOptions) -> SimulationOutcome {
    switch options.scope {
    case .cluster where options.hasOperator: return SimulatedCluster(options.withFencingForOperator).run()
    case .messaging, .wideArea, .cluster: return SimulatedCluster(options).run()
    case .decoders:
        var fuzz = DecoderFuzz(seed: options.seed)
        return fuzz.run()
    case .transport:
        var fuzz = TransportFuzz(seed: options.seed)
        return fuzz.run()
    case .tools:
        var fuzz = ClientFuzz(seed: options.seed)
        return fuzz.run()
    }
}
