internal import CSystemd

/// A call of one of systemd's methods.
///
/// - Source: org.freedesktop.systemd1(5).
package struct BusMethod: Sendable {
    var peer = BusMethod.systemd
    var path: String
    var interface: String
    var name: String
    var arguments: [BusValue]

    static let systemd = "org.freedesktop.systemd1"

    /// A method of the manager object, such as `StartUnit`.
    package static func manager(_ name: String, _ arguments: BusValue...) -> BusMethod {
        BusMethod(path: "/org/freedesktop/systemd1", interface: systemd + ".Manager", name: name, arguments: arguments)
    }

    /// Reads all properties of a unit at one moment, including those of its type, as one `a{sv}`. systemd loads the
    /// unit if necessary, and resolves aliases.
    package static func properties(ofUnit unit: String) -> BusMethod {
        properties(at: path(ofUnit: unit), "GetAll", [.string("")])
    }

    /// Reads one property of a unit. `interface` is `Unit` or the unit's type, such as `Scope`.
    package static func property(_ name: String, of interface: String, ofUnit unit: String) -> BusMethod {
        properties(at: path(ofUnit: unit), "Get", [.string(systemd + "." + interface), .string(name)])
    }

    static func properties(at path: String, _ name: String, _ arguments: [BusValue]) -> BusMethod {
        BusMethod(path: path, interface: "org.freedesktop.DBus.Properties", name: name, arguments: arguments)
    }

    /// Asks the D-Bus broker for the signals that match a rule.
    static func addMatch(_ rule: String) -> BusMethod {
        BusMethod(
            peer: "org.freedesktop.DBus", path: "/org/freedesktop/DBus", interface: "org.freedesktop.DBus",
            name: "AddMatch", arguments: [.string("type='signal'," + rule)])
    }

    /// Returns the object path of a unit. Signals use the path of the unit's `Id`, never that of an alias.
    ///
    /// - Source: sd_bus_path_encode(3).
    package static func path(ofUnit unit: String) -> String {
        var path = "/org/freedesktop/systemd1/unit/"
        for (index, byte) in unit.utf8.enumerated() {
            let character = Character(Unicode.Scalar(byte))
            if character.isASCII, character.isLetter || (character.isNumber && index > 0) {
                path.append(character)
            } else {
                path += (byte < 16 ? "_0" : "_") + String(byte, radix: 16)
            }
        }
        return path
    }
}

/// Why a method call has no result.
package enum BusFailure: Error, Sendable, Equatable, CustomStringConvertible {
    /// This host does not run systemd, or libsystemd cannot be loaded. The value says which.
    case noSystemd(String)
    /// systemd did not answer before the deadline. It may still carry out the call.
    case timedOut
    /// systemd answered with an error. `name` is the last part of the error's name, such as `NoSuchUnit`.
    case refused(name: String, message: String)

    package var description: String {
        switch self {
        case .noSystemd(let reason): reason
        case .timedOut: "systemd did not answer in time"
        case .refused(let name, let message): message.isEmpty ? name : message
        }
    }
}

/// A signal from systemd. It is valid only until the observer returns.
package final class BusSignal {
    /// The signal's name, such as `JobRemoved` or `PropertiesChanged`.
    package let name: String
    /// The path of the object that sent it.
    package let path: String
    private let message: OpaquePointer
    /// The arguments. They are decoded on first use, because most signals are about other units.
    package private(set) lazy var arguments = BusValue.readAll(from: message)

    init?(_ message: OpaquePointer) {
        guard let name = sd_bus_message_get_member(message), let path = sd_bus_message_get_path(message) else {
            return nil
        }
        self.name = String(cString: name)
        self.path = String(cString: path)
        self.message = message
    }
}
