import CIBReading
import Fencing
import Testing
import XMLTree

@Suite struct RegisteredFencingTests {
    private func level(_ devices: String?, target: String = "n2", index: String = "1") -> XMLElement {
        XMLElement("fencing-level", ["index": index, "target": target, "devices": devices])
    }

    @Test func fenceDevicesAndLevelsCanBeRegisteredAndUnregistered() {
        var registered = RegisteredFencing()
        registered.register(.fenceDevice("d", agent: "fence_x"))
        registered.register(.fenceDevice("d", agent: "fence_y"))
        registered.register(level("d"))
        registered.register(level("e,d"))
        #expect(registered.elements == [.fenceDevice("d", agent: "fence_y"), level("d,e")])
        registered.register(level(nil, index: "2"))
        registered.register(level(nil))
        registered.register(.fenceDevice("d", agent: nil))
        #expect(registered == RegisteredFencing())
    }

    @Test func fenceDeviceInTheCIBOverridesOneRegisteredAtRuntime() throws {
        let configuration = try XMLElement(
            parsing: """
                <configuration><resources><group id="g"><primitive id="d" class="stonith" type="fence_x"/></group></resources>
                </configuration>
                """)
        var registered = RegisteredFencing()
        for id in ["d", "e"] { registered.register(.fenceDevice(id, agent: "fence_y")) }
        registered.register(level("e"))
        let fencing = FencingConfiguration(ConfigurationReader(registered.added(to: configuration)))
        #expect(fencing.devices.map(\.agent) == ["fence_x", "fence_y"])
        #expect(fencing.levels.map(\.devices) == [["e"]])
    }
}
