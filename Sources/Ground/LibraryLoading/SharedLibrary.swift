internal import Glibc

/// A shared library that is loaded when it is first wanted, and stays until the process ends: who does not want what it is for needs
/// no such library.
package struct SharedLibrary {
    private let name: String
    private let handle: UnsafeMutableRawPointer

    /// - Parameters:
    ///   - name: with its version, as in `libgnutls.so.30`: the functions' types are those of that version.
    ///   - need: who needs it and how it is installed, for the failure: "remote nodes need GnuTLS (package libgnutls30)".
    package init(_ name: String, need: String) throws(LibraryFailure) {
        guard let handle = dlopen(name, RTLD_NOW | RTLD_LOCAL) else {
            let reason = dlerror().map { String(cString: $0) } ?? "unknown reason"
            throw LibraryFailure(description: "\(need): \(reason)")
        }
        self.name = name
        self.handle = handle
    }

    /// A function of the library. Its type is the caller's word: it must be that of the library's header.
    package func function<Function>(_ symbol: String) throws(LibraryFailure) -> Function {
        guard let address = dlsym(handle, symbol) else {
            throw LibraryFailure(description: "\(name) has no function \(symbol)")
        }
        return unsafeBitCast(address, to: Function.self)
    }

    /// A global variable of the library; its type is the caller's word, too.
    package func variable<Value>(
        _ symbol: String, as _: Value.Type = Value.self
    ) throws(LibraryFailure) -> UnsafeMutablePointer<Value> {
        guard let address = dlsym(handle, symbol) else {
            throw LibraryFailure(description: "\(name) has no variable \(symbol)")
        }
        return address.assumingMemoryBound(to: Value.self)
    }
}

/// Why a shared library cannot be used, in words.
package struct LibraryFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
}
