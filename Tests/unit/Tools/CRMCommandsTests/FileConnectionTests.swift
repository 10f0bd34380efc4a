import CIB
import CommandSession
import Glibc
import Linux
import Testing
import XMLTree

@Suite struct FileConnectionTests {
    @Test func changeByAnotherProgramIsSeenAtOnce() throws {
        let path = "/tmp/lockstep-connection-\(getpid()).xml"
        defer { unlink(path) }
        let connection = FileConnection(
            path: path, origin: CIBOrigin(node: "n1", client: "test", user: "root", seconds: 0))
        // Neither the version nor the size tells them apart.
        for name in ["n1", "n2"] {
            let text = """
                <cib epoch="1" admin_epoch="0" num_updates="0"><configuration><crm_config/>
                <nodes><node id="1" uname="\(name)"/></nodes><resources/><constraints/></configuration><status/></cib>
                """
            try File.write(Array(text.utf8), to: path)
            #expect(try connection.document().section(.nodes)?.children.first?["uname"] == name)
        }
    }
}
