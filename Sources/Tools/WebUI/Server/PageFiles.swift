internal import CWebPage

/// The files in `Page`, which the target `CWebPage` embeds in the executable.
enum PageFiles {
    /// Returns the file at a URL path, or `nil` if there is none.
    static func response(for path: String) -> WebResponse? {
        switch path {
        case "/": file("page.html", type: "text/html")
        case "/page.css": file("page.css", type: "text/css")
        case _ where path.hasPrefix("/") && path.hasSuffix(".js"):
            file(String(path.dropFirst()), type: "text/javascript")
        default: nil
        }
    }

    private static func file(_ name: String, type: String) -> WebResponse? {
        lockstep_page_file(name).map {
            WebResponse(type: type + "; charset=utf-8", body: Array(String(cString: $0).utf8))
        }
    }
}
