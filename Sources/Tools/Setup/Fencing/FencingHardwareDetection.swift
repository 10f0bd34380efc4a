package import CommandSession
internal import ToolSupport

extension FencingHardware {
    /// Detects this host's features from sysfs, the SBD configuration and the BMC, if there is one.
    package static func ofLocalHost() -> FencingHardware {
        func line(_ path: String) -> String {
            guard let bytes = try? readFile(path) else { return "" }
            return trimmed(String(decoding: bytes.prefix(256), as: UTF8.self))
        }
        var traits = FencingHardware()
        traits.vendor = line("/sys/class/dmi/id/sys_vendor")
        traits.product = line("/sys/class/dmi/id/product_name")
        traits.assetTag = line("/sys/class/dmi/id/chassis_asset_tag")
        traits.hasBMC = ["/dev/ipmi0", "/dev/ipmi/0", "/dev/ipmidev/0"].contains(where: fileExists)
        if traits.hasBMC { traits.bmcAddress = bmcAddress() }
        traits.sbdDevices = ["/etc/default/sbd", "/etc/sysconfig/sbd"].lazy.map(disks).first { !$0.isEmpty } ?? []
        let watchdog = line("/sys/class/watchdog/watchdog0/identity")
        traits.watchdog = watchdog.isEmpty ? nil : watchdog
        return traits
    }

    /// Returns the BMC address from the `ipmitool lan print` line `IP Address              : 10.0.9.1`.
    private static func bmcAddress() -> String? {
        let paths = ["/usr/bin/ipmitool", "/usr/sbin/ipmitool"]
        guard let path = paths.first(where: fileExists),
            let answer = runProgram(path, ["lan", "print"], environment: ["LC_ALL=C"], limit: .seconds(10))
        else { return nil }
        for line in String(decoding: answer.text, as: UTF8.self).split(separator: "\n") {
            let sides = line.split(separator: ":", maxSplits: 1).map { trimmed(String($0)) }
            if sides.count == 2, sides[0] == "IP Address", sides[1] != "0.0.0.0" { return sides[1] }
        }
        return nil
    }

    /// Returns the devices listed in a shell-style line such as `SBD_DEVICE="/dev/a;/dev/b"`.
    private static func disks(_ path: String) -> [String] {
        guard let bytes = try? readFile(path) else { return [] }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        let value = lines.last { $0.hasPrefix("SBD_DEVICE=") }?.dropFirst("SBD_DEVICE=".count) ?? ""
        return value.split { "\"'; \t".contains($0) }.map(String.init)
    }
}
