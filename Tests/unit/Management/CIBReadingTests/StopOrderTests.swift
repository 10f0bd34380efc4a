import CIBReading
import Testing
import XMLTree

@Suite struct StopOrderTests {
    private func configuration(_ constraints: String) throws -> XMLElement {
        try XMLElement(
            parsing: """
                <configuration><resources><template id="t"/><group id="g"><primitive id="a"/><primitive id="b"/></group>
                <clone id="c"><primitive id="db"/></clone><primitive id="x" template="t"/><primitive id="y"/></resources>
                <tags><tag id="both"><obj_ref id="x"/><obj_ref id="y"/></tag></tags>
                <constraints>\(constraints)</constraints></configuration>
                """)
    }

    @Test(
        arguments: [
            ("", "b stop", "a stop", true), ("", "a stop", "b stop", false), ("", "db demote", "db stop", true),
            ("<rsc_order first='g' then='x'/>", "x stop", "a stop", true),
            ("<rsc_order first='g' then='x' symmetrical='false'/>", "x stop", "a stop", false),
            ("<rsc_order first='c' first-action='promote' then='g' then-action='start'/>", "b stop", "db demote", true),
            ("<rsc_order first='c' first-action='demote' then='y' then-action='stop'/>", "db demote", "y stop", true),
            ("<rsc_order first='t' then='y'/>", "y stop", "x stop", true),
            ("<rsc_order first='g' then='both'/>", "y stop", "b stop", true),
            (sets, "y stop", "db stop", true), (sets, "y stop", "x stop", false), (sets, "a stop", "db stop", true),
        ] as [(String, String, String, Bool)])
    func followsGroupsAndConstraints(constraints: String, first: String, then: String, isOrdered: Bool) throws {
        func step(_ text: String) -> StopOrder.Step {
            let words = text.split(separator: " ").map(String.init)
            return StopOrder.Step(words[0], words[1])
        }
        var deleted = DeletedResources()
        let reader = ConfigurationReader(try configuration(constraints))
        deleted.resourcesChanged(from: reader, to: reader) { !then.hasPrefix($0) }
        let order = DeletedResources(deleted.element).order
        #expect(order.steps(before: step(then), upTo: []).contains(step(first)) == isOrdered)
    }
}

private let sets = """
    <rsc_order><resource_set id="1"><resource_ref id="c"/><resource_ref id="g"/></resource_set>
    <resource_set id="2" sequential="false"><resource_ref id="x"/><resource_ref id="y"/></resource_set></rsc_order>
    """
