import Glibc
import Linux
import Testing

@testable import StateStorage

/// What pcs and Ansible do below /var/lib/pacemaker, and what the next start makes of it.
@Suite final class PacemakerCIBDirectoryTests {
    private static let edited = #"<cib admin_epoch="0" epoch="7" num_updates="0"><configuration/><status/></cib>"#

    private let temporary: TemporaryDirectory
    private let directory: PacemakerCIBDirectory

    /// Begins with a node that has stored a CIB.
    init() throws {
        temporary = try TemporaryDirectory()
        directory = PacemakerCIBDirectory(
            path: temporary.path + "/pacemaker/cib", store: temporary.path + "/lockstep/cib")
        for name in ["pacemaker/cib", "lockstep/cib", "lockstep/ring"] { try Directory.create(path(name), mode: 0o700) }
        for name in ["cib/cib.xml", "cib/cib.xml.sig", "cib/cib-1.raw", "ring/witness", "fencing-token"] {
            try write("old", to: "lockstep/" + name)
        }
    }

    deinit { Directory.removeTree(temporary.path) }

    private func path(_ name: String) -> String { temporary.path + "/" + name }
    private func write(_ text: String, to name: String) throws { try File.write(Array(text.utf8), to: path(name)) }
    private func text(_ name: String) -> String? { try? File.readText(path(name)) }

    private func destroyAsPCSDoes() {
        for place in ["pacemaker/cib", "pacemaker/lockstep"].map(path) {
            for name in Directory.names(in: place) where name.hasPrefix("cib") { unlink(place + "/" + name) }
        }
    }

    private func start() throws {
        _ = try directory.marker.discardDestroyedCluster(
            in: path("lockstep"), cibFile: path("lockstep/cib/cib.xml"), unfinished: [])
        try Directory.create(path("lockstep/cib"), mode: 0o700)
        _ = try directory.adoptChanges()
        try directory.update()
    }

    @Test func destroyDiscardsTheStateOnceAndKeepsTheFencingToken() throws {
        try start()
        destroyAsPCSDoes()
        try write(Self.edited, to: "pacemaker/cib/cib.xml")
        for _ in 1...2 { try start() }
        #expect(Directory.names(in: path("lockstep/cib")) == ["cib.xml", "cib.xml.sig"])
        #expect(text("lockstep/cib/cib.xml") == Self.edited)
        #expect(text("lockstep/ring/witness") == nil)
        #expect(text("lockstep/fencing-token") == "old")
    }

    @Test(arguments: ["pacemaker", "pacemaker/cib", "pacemaker/lockstep", "pacemaker/cib/cib.xml"])
    func otherDeletionsDiscardNothing(name: String) throws {
        try start()
        Directory.removeTree(path(name))
        try start()
        #expect(["cib/cib.xml", "cib/cib.xml.sig", "ring/witness"].allSatisfy { text("lockstep/" + $0) == "old" })
    }

    @Test func cibThatAMigrationWroteAfterDestroyIsKept() throws {
        try start()
        destroyAsPCSDoes()
        var past = [timeval](repeating: timeval(tv_sec: 1, tv_usec: 0), count: 2)
        utimes(path("pacemaker/lockstep"), &past)
        try start()
        #expect(text("lockstep/cib/cib.xml") == "old")
    }

    @Test func pacemakersFilesAreNeitherUsedNorReplaced() throws {
        Directory.removeTree(path("lockstep/cib"))
        for name in ["cib.xml", "cib.xml.sig"] { try write("theirs", to: "pacemaker/cib/" + name) }
        try start()
        #expect(text("lockstep/cib/cib.xml") == nil)
        #expect(text("pacemaker/cib/cib.xml") == "theirs")
    }

    @Test func fileFromAToolThatSawNoCIBDoesNotReplaceTheStoredOne() throws {
        try write(Self.edited, to: "pacemaker/cib/cib.xml")
        for _ in 1...2 { try start() }
        #expect(text("lockstep/cib/cib.xml") == "old")
    }

    @Test(arguments: [false, true]) func editIsUsedOnlyIfTheDigestIsDeleted(deletesDigest: Bool) throws {
        try start()
        try write(Self.edited, to: "pacemaker/cib/cib.xml")
        if deletesDigest { unlink(path("pacemaker/cib/cib.xml.sig")) }
        try start()
        #expect(text("lockstep/cib/cib.xml") == (deletesDigest ? Self.edited : "old"))
        #expect(text("pacemaker/cib/cib.xml") == text("lockstep/cib/cib.xml"))
    }

    @Test func directoryLinkOfVersion1_0IsReplacedAndShadowsStayVisible() throws {
        rmdir(path("pacemaker/cib"))
        symlink(path("lockstep/cib"), path("pacemaker/cib"))
        try write("draft", to: "pacemaker/cib/shadow.draft")
        try start()
        #expect(linkTarget(path("pacemaker/cib")) == nil)
        #expect(text("pacemaker/cib/shadow.draft") == "draft")
        #expect(text("pacemaker/cib/cib.xml") == "old")
    }
}
