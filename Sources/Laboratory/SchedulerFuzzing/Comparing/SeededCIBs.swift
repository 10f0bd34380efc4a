internal import XMLTree

/// Maps seeds to plausible CIBs, which are either generated or derived from files.
struct SeededCIBs {
    /// The CIB files to start from. If the list is empty, CIBs are generated instead.
    ///
    /// With N files, the seeds 0 to N-1 select the files unchanged. Each higher seed selects a file and mutates it.
    var files: [String] = []

    /// Returns the CIB for a seed. Prints an error and returns `nil` if its file cannot be read.
    func document(_ seed: UInt64) -> XMLElement? {
        if files.isEmpty {
            var generator = CIBGenerator(seed: seed)
            return CIBGenerator.withoutRepeatedResults(generator.document())
        }
        let file = files[Int(seed % UInt64(files.count))]
        guard let bytes = contents(of: file), var cib = try? XMLElement(parsing: bytes) else {
            print("cannot read \(file)")
            return nil
        }
        if cib.child("status") == nil { cib.children.append(XMLElement("status")) }
        if cib["execution-date"] == nil { cib["execution-date"] = String(CIBGenerator.now) }
        var mutator = CIBMutator(seed: seed, usesAllMutations: true)
        return seed < UInt64(files.count) ? cib : mutator.mutate(cib)
    }
}
