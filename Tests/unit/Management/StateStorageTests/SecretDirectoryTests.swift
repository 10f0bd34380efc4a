import Agents
import Basics
import Glibc
import Linux
import Testing

@testable import StateStorage

@Suite struct SecretDirectoryTests {
    private func secret(_ value: String?, at seconds: Int64) -> Secret {
        Secret(resource: "d", parameter: "passwd", value: value, changed: WallTime(seconds: seconds, nanoseconds: 5))
    }

    /// Provides a path whose directory and parent directory do not exist yet.
    private func withDirectory(_ body: (SecretDirectory, String) throws -> Void) throws {
        var template = Array("/tmp/lockstep-secrets-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        let top = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        try body(SecretDirectory(path: top + "/lrm/secrets"), top + "/lrm/secrets")
        for file in ["/d/passwd", "/d/passwd.sign"] { unlink(top + "/lrm/secrets" + file) }
        for directory in ["/lrm/secrets/d", "/lrm/secrets", "/lrm", ""] { rmdir(top + directory) }
    }

    @Test func newSecretTakesEffectBeforeItIsWrittenToDisk() throws {
        try withDirectory { directory, _ in
            let cache = SecretCache(directory)
            try directory.store(secret("stored", at: 100), isCopy: false)
            cache.stage(secret("older copy", at: 50), isCopy: true)
            #expect(cache.value(of: "passwd", ofResource: "d") == "stored")
            cache.stage(secret("newer copy", at: 150), isCopy: true)
            #expect(cache.value(of: "passwd", ofResource: "d") == "newer copy")
            #expect(cache.all().map(\.value) == ["newer copy"] && directory.all().map(\.value) == ["stored"])
            try cache.flush("passwd", ofResource: "d")
            #expect(directory.all() == [secret("newer copy", at: 150)])
        }
    }

    @Test func replicatedSecretWithTheLaterTimestampWins() throws {
        try withDirectory { directory, _ in
            #expect(directory.all() == [] && directory.value(of: "passwd", ofResource: "d") == nil)
            try directory.store(secret("new", at: 20), isCopy: true)
            try directory.store(secret("old", at: 10), isCopy: true)
            #expect(directory.value(of: "passwd", ofResource: "d") == "new")
            #expect(directory.all() == [secret("new", at: 20)])
            try directory.store(secret(nil, at: 30), isCopy: true)
            try directory.store(secret("new", at: 20), isCopy: true)
            #expect(directory.value(of: "passwd", ofResource: "d") == nil)
            #expect(directory.all() == [secret(nil, at: 30)])
            try directory.store(secret("again", at: 40), isCopy: true)
            #expect(directory.value(of: "passwd", ofResource: "d") == "again")
        }
    }

    @Test(arguments: [false, true]) func copyReplacesAHalfWrittenSecret(hasOldDigest: Bool) throws {
        try withDirectory { directory, path in
            try directory.store(secret("old", at: 10), isCopy: true)
            try File.write(Array("new\n".utf8), to: path + "/d/passwd", mode: 0o600)
            if !hasOldDigest { unlink(path + "/d/passwd.sign") }
            #expect(directory.all() == [])
            try directory.store(secret("new", at: 20), isCopy: true)
            #expect(directory.value(of: "passwd", ofResource: "d") == "new")
        }
    }

    /// The clock of the node where it is changed may be behind.
    @Test func locallySetSecretWinsEvenIfTheLocalClockIsBehind() throws {
        try withDirectory { directory, _ in
            try directory.store(secret("first", at: 20), isCopy: false)
            try directory.store(secret("second", at: 10), isCopy: false)
            #expect(directory.all() == [secret("second", at: 21)])
            try directory.store(secret("first", at: 20), isCopy: true)
            #expect(directory.value(of: "passwd", ofResource: "d") == "second")
        }
    }

    @Test func secretThatDoesNotMatchItsChecksumIsIgnored() throws {
        try withDirectory { directory, path in
            try directory.store(secret("x", at: 20), isCopy: true)
            try replaceStoredFile(path + "/d/passwd", with: "y\n")
            #expect(directory.value(of: "passwd", ofResource: "d") == nil)
        }
    }

    @Test(arguments: [("..", "a"), ("a", "../b"), ("a", ""), ("a", "b.sign"), ("a/b", "c")])
    func storingSecretWithUnsafeResourceOrParameterNameFails(resource: String, parameter: String) {
        let secret = Secret(resource: resource, parameter: parameter, value: "x", changed: WallTime(seconds: 1))
        #expect(throws: SystemCallFailure.self) {
            try SecretDirectory(path: "/nonexistent").store(secret, isCopy: false)
        }
    }
}
