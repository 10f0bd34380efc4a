internal import Basics
package import XMLTree

/// The fuzzer's input for a seed: a CIB that is generated or read from a file, and then mutated, corrupted, or both.
package struct FuzzedCIB {
    package let cib: XMLElement

    /// Builds the CIB for a seed.
    ///
    /// - Parameter bases: CIBs to start from instead of generated ones.
    package init(seed: UInt64, bases: [XMLElement] = []) {
        var choice = SeededGenerator(seed: seed &+ 0x5EED)
        var mutator = CIBMutator(seed: seed)
        var document: XMLElement
        if bases.isEmpty {
            var generator = CIBGenerator(seed: seed)
            document = generator.document()
        } else {
            document = bases[Int(seed % UInt64(bases.count))]
        }
        let kind = choice.below(8)
        if kind != 7 && kind % 3 != 1 { document = mutator.mutate(document) }
        if kind % 3 > 0 { document = mutator.damage(document) }
        cib = document
    }
}
