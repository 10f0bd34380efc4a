import Testing

@testable import CorosyncConf

@Suite struct NodeDirectoryTests {
    @Test func allPathsAreUnderTheCustomRootDirectory() {
        let directory = NodeDirectory(root: "/tmp/a/")
        #expect(directory.configuration == "/tmp/a/etc/corosync.conf")
        #expect(directory.authKey == "/tmp/a/etc/authkey")
        #expect(directory.remoteKey == "/tmp/a/etc/pacemaker/authkey")
        #expect(directory.socket == "/tmp/a/run/lockstep.sock")
        #expect(directory.directories.allSatisfy { $0.path.hasPrefix("/tmp/a/") })
    }

    @Test func standardSystemPathsAreUsedWithoutCustomRoot() {
        #expect(NodeDirectory.system.configuration == "/etc/corosync/corosync.conf")
        #expect(NodeDirectory.system.socket == "/run/lockstep/lockstep.sock")
        #expect(NodeDirectory.system.state == "/var/lib/lockstep")
    }
}
