package import CIB
internal import Glibc
package import SystemAccess
internal import XMLTree

/// The CIB on this node's disk, with a history of earlier versions.
///
/// The files are Pacemaker's: `cib.xml` with its digest in `cib.xml.sig`, and numbered copies `cib-N.raw` with
/// `cib-N.raw.sig`. A write makes the next numbered copy first and then replaces `cib.xml`, so at every moment at least one
/// copy with a matching digest is on disk. They are separate files, so that damage to one leaves the other.
/// `cib.lineage` is ours. Blocking: belongs on a thread of its own.
package struct CIBFileStore: Sendable {
    /// What was found on disk.
    package struct Loaded: Sendable, Equatable {
        /// `nil` when there is no intact copy.
        package var document: CIBDocument?
        /// What was stored after the document; `.none` when the last copy is lost.
        package var lineage = CIBLineage.none
        /// What the operator should know, in words: damaged files, which copy was taken instead.
        package var notes: [String] = []
    }

    private let directory: String
    private let historyLimit: Int
    /// The number of the next copy; `nil` until the directory was looked at.
    private var nextNumber: Int?
    /// What is in the file; `nil` until it was written.
    private var storedLineage: CIBLineage?

    /// - Parameters:
    ///   - directory: exists already; belongs to the daemon alone.
    ///   - historyLimit: how many numbered copies are kept, at least 2; more take more space only. Default 100, as with the
    ///     incumbent: `pcs config checkpoint` goes back to them.
    package init(directory: String, historyLimit: Int = 100) {
        self.directory = directory
        self.historyLimit = max(2, historyLimit)
    }

    private func path(_ name: String) -> String { directory + "/" + name }
}

// MARK: - Writing

extension CIBFileStore {
    /// Writes a document; when this returns, it survives a power cut.
    ///
    /// - Throws: `SystemCallFailure`; what was on disk before is then still there and intact.
    package mutating func store(_ document: CIBDocument) throws(SystemCallFailure) {
        let form = document.storageForm
        let numbers = copyNumbers()
        let number = nextNumber ?? (numbers.last ?? 0) + 1
        let copy = path("cib-\(number).raw")
        let (text, digest) = (Array(form.formatted().utf8), Array(storageDigest(of: form).utf8))
        // The temporary names do not vary, so a failure that repeats has the same words each time.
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

    /// Writes the lineage of the document that was stored last, into a file of its own: Pacemaker's have no place for it.
    ///
    /// - Throws: `SystemCallFailure`; the file is then as it was.
    package mutating func store(_ lineage: CIBLineage) throws(SystemCallFailure) {
        if lineage == storedLineage { return }
        try replaceStoredFile(path("cib.lineage"), with: "\(lineage)\n")
        storedLineage = lineage
    }

    /// The numbers of the copies in the history, ascending.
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
        /// Readable, but not as it was written: restored or edited by hand. With the reason why it cannot be taken.
        case foreign(String)
    }

    /// Reads the newest intact copy: `cib.xml`, else the last of the history that is intact.
    ///
    /// A damaged `cib.xml` is kept as `cib.xml.damaged` for the operator to look at.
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
            // Whoever copies a backup to its place means it, but other nodes may have a newer one: they have to be told.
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
                // An earlier copy than the last is less than what the lineage promises.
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

    /// The numbers of the copies that are kept, ascending. After the largest number they begin anew, which no cluster lives to see.
    package var copies: [Int] { copyNumbers() }

    /// A copy of the history; `nil` when it is gone or not as it was written.
    package func copy(_ number: Int) -> CIBDocument? {
        var notes: [String] = []
        return if case .intact(let document) = read("cib-\(number).raw", &notes) { document } else { nil }
    }

    /// When a copy of the history was written, in seconds since 1970; `nil` when it is gone.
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
            do throws(XMLFailure) { root = try XMLElement(parsing: text) } catch { return .damaged(error.description) }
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
