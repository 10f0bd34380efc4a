import Basics
import Testing
import ToolSupport

@Suite struct TerminalLayoutTests {
    @Test(arguments: [
        "After fixing the cause, run: ", "To see its state, run there: ", "Copy it, then run on each of the others: ",
        "Run: ", "Check it with: ", "It stays until you run: ",
    ])
    func commandIsNeverSplit(introduction: String) {
        let command = "systemctl disable --now pacemaker corosync; lockstep cluster start"
        for width in 20...100 {
            let lines = wrapped(introduction + command + ". Then wait for it to join.", to: width).split(
                separator: "\n")
            #expect(lines.contains { $0.contains(command) }, "\(width)")
            #expect(lines.allSatisfy { $0.count <= width || $0 == "  " + command + "." }, "\(width)")
        }
    }

    @Test func programNameMarksACommand() {
        #expect(wrapped("For example: crm history events", to: 24) == "For example:\n  crm history events")
        #expect(wrapped("Or use \"crm help node\" now", to: 20) == "Or use\n  \"crm help node\"\n  now")
    }

    @Test func reasonAfterAColonIsWrapped() {
        #expect(wrapped("It cannot run on n1: the node is away", to: 26) == "It cannot run on n1: the\n  node is away")
    }

    @Test func resourceColumnsAreAlignedAsFarAsTheyFit() {
        let text = "  * long-name\t(a:b):\t Stopped\n  * Group: g:\n    * x\t(a:longer):\t Started n1"
        #expect(
            aligningResourceColumns(text, to: 80)
                == "  * long-name (a:b):      Stopped\n  * Group: g:\n    * x       (a:longer): Started n1")
        #expect(
            aligningResourceColumns(text, to: 32)
                == "  * long-name (a:b): Stopped\n  * Group: g:\n    * x (a:longer):  Started n1")
    }
}
