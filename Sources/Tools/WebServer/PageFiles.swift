/// The files in `Page`, which Package.swift embeds in the executable.
enum PageFiles {
    private static let scripts: [String: [UInt8]] = [
        "/alarms.js": PackageResources.alarms_js,
        "/api.js": PackageResources.api_js,
        "/cluster.js": PackageResources.cluster_js,
        "/constraints.js": PackageResources.constraints_js,
        "/create.js": PackageResources.create_js,
        "/details.js": PackageResources.details_js,
        "/dialog.js": PackageResources.dialog_js,
        "/dom.js": PackageResources.dom_js,
        "/fencing.js": PackageResources.fencing_js,
        "/form.js": PackageResources.form_js,
        "/graph.js": PackageResources.graph_js,
        "/health.js": PackageResources.health_js,
        "/history.js": PackageResources.history_js,
        "/log.js": PackageResources.log_js,
        "/main.js": PackageResources.main_js,
        "/network.js": PackageResources.network_js,
        "/overview.js": PackageResources.overview_js,
        "/preview.js": PackageResources.preview_js,
        "/resources.js": PackageResources.resources_js,
        "/transition.js": PackageResources.transition_js,
    ]

    /// Returns the file at a URL path, or `nil` if there is none.
    static func response(for path: String) -> WebResponse? {
        switch path {
        case "/": WebResponse(type: "text/html; charset=utf-8", body: PackageResources.page_html)
        case "/page.css": WebResponse(type: "text/css; charset=utf-8", body: PackageResources.page_css)
        default: scripts[path].map { WebResponse(type: "text/javascript; charset=utf-8", body: $0) }
        }
    }
}
