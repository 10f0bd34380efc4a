package import Basics
package import CIB
internal import CIBReading
internal import Glibc
package import Linux
internal import XMLTree

/// Stores the CIB on this node's disk, with a history of earlier versions.
///
/// The files are the same as Pacemaker's: `cib.xml` with its digest in `cib.xml.sig`, and numbered backups `cib-N.raw`
/// with `cib-N.raw.sig`. A write creates the next backup first and then replaces `cib.xml`, so at least one copy with a
/// matching digest is always on disk. The copies are separate files, so damage to one does not affect the other.
/// `cib.lineage` is specific to Lockstep. All methods block, so use the store from a dedicated thread.
package struct CIBFileStore: Sendable {
    /// The result of loading the CIB from disk.
    package struct Loaded: Sendable, Equatable {
        /// The newest intact CIB on disk, or `nil` if there is none.
        package var document: CIBDocument?
        /// The generation numbers stored with the CIB, which decide whose CIB wins when partitions merge.
        /// `lineage.number` is 0 if the newest CIB file was lost.
        package var lineage = CIBLineage.none
        /// Messages for the administrator about damaged files and the backup that was used instead.
        package var notes: [String] = []
    }

    private let directory: String
    private let historyLimit: Int
    /// The number of the next backup; `nil` until the first write has scanned the directory.
    private var nextNumber: Int?
    /// The generation numbers last written to `cib.lineage`, or `nil` if this store has not written that file yet.
    private var storedLineage: CIBLineage?

    /// Creates a store for the CIB files in a directory.
    ///
    /// - Parameters:
    ///   - directory: An existing directory that only the daemon uses.
    ///   - historyLimit: How many numbered backups to keep, at least 2. More backups cost only disk space. The default
    ///     is 100, as in Pacemaker; `pcs config checkpoint` restores from them.
    package init(directory: String, historyLimit: Int = 100) {
        self.directory = directory
        self.historyLimit = max(2, historyLimit)
    }

    private func path(_ name: String) -> String { directory + "/" + name }
}

// MARK: - Writing

extension CIBFileStore {
    /// Writes a CIB durably: once this returns, the CIB survives a power failure.
    ///
    /// - Throws: `SystemCallFailure`. The previous CIB is then still intact on disk.
    package mutating func store(_ document: CIBDocument) throws(SystemCallFailure) {
        let form = document.storageForm
        let numbers = copyNumbers()
        let number = nextNumber ?? (numbers.last ?? 0) + 1
        let copy = path("cib-\(number).raw")
        let (text, digest) = (Array(form.formatted().utf8), Array(storageDigest(of: form).utf8))
        // The temporary names are fixed, so that a recurring failure produces the same message each time.
        let files = [
            (temporary: path("cib.raw.sig.new"), name: copy + ".sig", content: digest),
            (temporary: path("cib.new"), name: copy, content: text),
            (temporary: path("cib.xml.new"), name: path("cib.xml"), content: text),
            (temporary: path("cib.xml.sig.new"), name: path("cib.xml.sig"), content: digest),
        ]
        do throws(SystemCallFailure) {
            for file in files {
                let temporary = try File.create(file.temporary, mode: 0o600)
                try temporary.write(file.content)
                try temporary.sync()
            }
            for file in files { try File.rename(file.temporary, to: file.name) }
            try Directory.sync(containing: copy)
        } catch {
            for file in files { unlink(file.temporary) }
            throw error
        }
        nextNumber = number < .max ? number + 1 : 1
        for old in (numbers + [number]).dropLast(historyLimit) {
            unlink(path("cib-\(old).raw"))
            unlink(path("cib-\(old).raw.sig"))
        }
    }

    /// Writes the generation numbers (`CIBLineage`) of the most recently stored CIB to `cib.lineage`. They need a file
    /// of their own, because Pacemaker's file formats have no field for them.
    ///
    /// - Throws: `SystemCallFailure`. The file is then unchanged.
    package mutating func store(_ lineage: CIBLineage) throws(SystemCallFailure) {
        if lineage == storedLineage { return }
        try replaceStoredFile(path("cib.lineage"), with: "\(lineage)\n")
        storedLineage = lineage
    }

    /// Returns the numbers of the backups, in ascending order.
    private func copyNumbers() -> [Int] {
        Directory.names(in: directory).compactMap { name in
            guard name.hasPrefix("cib-"), name.hasSuffix(".raw") else { return nil }
            return Int(name.dropFirst(4).dropLast(4)).flatMap { (0..<Int.max).contains($0) ? $0 : nil }
        }.sorted()
    }
}

// MARK: - Reading

extension CIBFileStore {
    private enum Copy {
        case absent
        case intact(CIBDocument)
        case damaged(String)
        /// The file is readable but does not match its digest, so it was restored or edited by hand. The associated
        /// value is the reason for rejecting it.
        case foreign(String)
    }

    /// Throws if a later release has written `cib.xml`. Unlike `load`, it changes no file.
    package func requireReadableFormat() throws(NewerFormat) {
        // Searching is much faster than parsing.
        guard let text = try? readStoredFile(path("cib.xml")), text[...].contains(text: ConfigurationFormat.option),
            let configuration = (try? XMLElement(parsing: text))?.child("configuration")
        else { return }
        try ConfigurationFormat.requireReadable(configuration, of: path("cib.xml"))
    }

    /// Loads the newest intact copy: `cib.xml`, or else the latest intact backup.
    ///
    /// A damaged `cib.xml` is renamed to `cib.xml.damaged`, so that the administrator can inspect it.
    package func load() -> Loaded {
        var loaded = Loaded()
        switch read("cib.xml", &loaded.notes) {
        case .intact(let document):
            loaded.document = document
            loaded.lineage = readLineage(&loaded.notes)
            return loaded
        case .absent: break
        case .damaged(let reason):
            loaded.notes.append("\(path("cib.xml")) is damaged (\(reason)) and was renamed to cib.xml.damaged")
            setAside(&loaded.notes)
        case .foreign(let reason):
            // The administrator probably restored a backup on purpose. Other nodes may have a newer CIB, however, so
            // the restore must go through the cluster.
            let kept = path("cib.xml.damaged")
            loaded.notes.append(
                "\(path("cib.xml")) was modified outside the cluster (\(reason)) and was renamed to cib.xml.damaged. To restore it, run: "
                    + "cibadmin --replace --scope configuration --xml-file \(kept)")
            setAside(&loaded.notes)
        }
        let numbers = copyNumbers()
        for number in numbers.reversed() {
            let name = "cib-\(number).raw"
            switch read(name, &loaded.notes) {
            case .intact(let document):
                loaded.notes.append("using the backup \(path(name)) (version \(document.version)) instead")
                loaded.document = document
                let lineage = readLineage(&loaded.notes)
                // The lineage describes the latest backup; an older backup may lack some of its changes.
                loaded.lineage = number == numbers.last ? lineage : lineage.withoutCopy
                return loaded
            case .absent: break
            case .damaged(let reason), .foreign(let reason):
                loaded.notes.append("the backup \(path(name)) is also damaged (\(reason))")
            }
        }
        if !loaded.notes.isEmpty {
            loaded.notes.append("no intact CIB was found in \(directory), so this node is starting with an empty CIB")
        }
        return loaded
    }

    /// The numbers of the backups, in ascending order. They wrap around after `Int.max`, which is never reached in
    /// practice.
    package var copies: [Int] { copyNumbers() }

    /// Returns a backup, or `nil` if it is missing or damaged.
    package func copy(_ number: Int) -> CIBDocument? {
        var notes: [String] = []
        return if case .intact(let document) = read("cib-\(number).raw", &notes) { document } else { nil }
    }

    /// Returns when a backup was written, in seconds since 1970, or `nil` if it is missing.
    package func timeOfCopy(_ number: Int) -> Double? { File.modificationTime(of: path("cib-\(number).raw")) }

    private func setAside(_ notes: inout [String]) {
        do { try File.rename(path("cib.xml"), to: path("cib.xml.damaged")) } catch {
            notes.append(error.description)
        }
    }

    private func readLineage(_ notes: inout [String]) -> CIBLineage {
        do {
            guard let bytes = try readStoredFile(path("cib.lineage")) else { return .none }
            if let lineage = CIBLineage(String(decoding: bytes.prefix { $0 > 0x20 }, as: UTF8.self)) { return lineage }
            notes.append(
                "\(path("cib.lineage")) is invalid, so any other node's CIB will take precedence over this one")
        } catch {
            notes.append(error.description)
        }
        return .none
    }

    private func read(_ name: String, _ notes: inout [String]) -> Copy {
        do throws(SystemCallFailure) {
            guard let text = try readStoredFile(path(name)) else { return .absent }
            let root: XMLElement
            do throws(XMLFailure) { root = try XMLElement(parsingOwn: text) } catch {
                return .damaged(error.description)
            }
            let document: CIBDocument
            do throws(CIBFailure) { document = try CIBDocument(root) } catch { return .damaged(error.description) }
            if let recorded = try readStoredFile(path(name + ".sig")) {
                let expected = String(decoding: recorded.prefix { $0 > 0x20 }, as: UTF8.self)
                let digest = storageDigest(of: root)
                guard digest == expected else {
                    return .foreign("its digest is \(digest), but the recorded digest is \"\(expected)\"")
                }
            } else {
                notes.append("\(path(name)) has no digest file, so it is used without verification")
            }
            return .intact(document)
        } catch {
            return .damaged(error.description)
        }
    }
}
