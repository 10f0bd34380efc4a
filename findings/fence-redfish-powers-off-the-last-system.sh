#!/bin/bash
# fence_redfish 4.12.1: without systems_uri, it powers off the last system that the service lists, whichever node is to be fenced.
#
# You would guess that the agent picks the system by `plug`, or refuses to choose between several. With a small Redfish service for two systems:
#
#   action=off plug=1                                      "Success: Powered OFF", status 0     system 1 is on, system 2 is off
#   action=off plug=1 systems_uri=/redfish/v1/Systems/1    "Success: Powered OFF", status 0     system 1 is off
#
# In a chassis with several nodes, the wrong one loses power and the failed one counts as fenced. The source of 4.17.0 has the same logic.
# What to do: use a device for each node, and set its systems_uri.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when something is lacking (see fence.bash).
packages="openssl python3-certifi python3-chardet python3-charset-normalizer python3-idna python3-requests python3-six python3-urllib3"
# shellcheck source-path=SCRIPTDIR source=fence.bash
. "$(dirname "$0")/fence.bash"

"$root/usr/bin/openssl" req -config "$root/etc/ssl/openssl.cnf" -x509 -newkey rsa:2048 -nodes -subj /CN=chassis -keyout key -out cert 2>/dev/null || exit 75
echo On | tee system1 >system2
/usr/bin/python3 - >chassis.log 2>&1 <<'END' &
import http.server, json, pathlib, ssl

class Chassis(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path = self.path
        if path == "/redfish/v1":
            self.answer({"Systems": {"@odata.id": f"{path}/Systems"}})
        elif path == "/redfish/v1/Systems":
            self.answer({"Members": [{"@odata.id": f"{path}/{number}"} for number in (1, 2)]})
        else:
            self.answer({"PowerState": self.power().read_text().strip(),
                         "Actions": {"#ComputerSystem.Reset": {"target": f"{path}/Actions/ComputerSystem.Reset"}}})

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.power().write_text("On\n" if request["ResetType"] == "On" else "Off\n")
        self.answer({})

    def power(self):
        return pathlib.Path("system" + self.path.split("/")[4])

    def answer(self, value):
        text = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text)

tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("cert", "key")
server = http.server.HTTPServer(("127.0.0.1", 443), Chassis)
server.socket = tls.wrap_socket(server.socket, server_side=True)
pathlib.Path("ready").touch()
server.serve_forever()
END
for _ in $(seq 200); do [ -e ready ] || sleep 0.1; done

off() { no_proxy=127.0.0.1 fence fence_redfish action=off ip=127.0.0.1 username=admin password=secret ssl_insecure=1 plug=1 "$@"; }
systems() { cat system1 system2 | paste -sd ' '; }
expect "without systems_uri" "$(off), systems $(systems)" "Success: Powered OFF (0), systems On Off"
echo On >system2
expect "with systems_uri" "$(off systems_uri=/redfish/v1/Systems/1), systems $(systems)" "Success: Powered OFF (0), systems Off On"
