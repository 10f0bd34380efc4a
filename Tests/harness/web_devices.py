"""Stand-ins for the HTTPS APIs that Debian's unmodified fence_redfish, fence_pve and fence_aws use. They have only what those agents ask for."""
import base64
import contextlib
import http.server
import json
import re
import socketserver
import ssl
import tempfile
import threading
import time
from urllib.parse import parse_qsl

from harness import read_file, run
from harness.bmc import PASSWORD, USER

# The parameters that fence_redfish and fence_pve need, besides the address and the machine.
PARAMETERS = f"username={USER} password={PASSWORD} ssl_insecure=1"


class WebDevice:
    """Listens at `address` on a bridge. `machines` maps the API's IDs to machines like those of a `BMC`.

    `commands` lists what it was told, as in ("off", "n1"). Each answer about the power takes `answer_delay` seconds. While `is_down` is set,
    every request fails.
    """

    PORT, HOST_NAME = 443, "device"

    def __init__(self, machines, address, bridge):
        self.machines, self.address, self.commands, self.answer_delay, self.is_down = machines, address, [], 0, False
        run("ip", "address", "replace", f"{address}/24", "dev", bridge)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        with tempfile.TemporaryDirectory() as path:
            run(*f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=device -addext subjectAltName=DNS:{self.HOST_NAME}".split(),
                "-keyout", f"{path}/key", "-out", f"{path}/certificate", check=False)
            tls.load_cert_chain(f"{path}/certificate", f"{path}/key")
            self.certificate = read_file(f"{path}/certificate")
        self._server = _Server((address, self.PORT), _Handler)
        self._server.device, self._server.socket = self, tls.wrap_socket(self._server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def close(self):
        self._server.shutdown()
        self._server.server_close()

    def answer(self, path, headers, body):
        """Returns the response as text or as a dictionary for JSON, or None to refuse the request."""
        raise NotImplementedError

    def _is_on(self, key):
        time.sleep(self.answer_delay)
        return self.machines[key].is_powered

    def _switch(self, key, is_on):
        machine = self.machines[key]
        self.commands.append(("on" if is_on else "off", machine.name))
        (machine.power_on if is_on else machine.power_off)()
        return {"data": "done"}


class Redfish(WebDevice):
    """A BMC, or with several machines a chassis."""

    SYSTEMS = "/redfish/v1/Systems"

    def answer(self, path, headers, body):
        if headers["Authorization"] != "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode():
            return None
        for key in self.machines:
            system = f"{self.SYSTEMS}/{key}"
            if path == system:
                return {"PowerState": "On" if self._is_on(key) else "Off", "Actions": {"#ComputerSystem.Reset": {"target": f"{system}/reset"}}}
            if path == f"{system}/reset":
                return self._switch(key, {"On": True, "ForceOff": False}[json.loads(body)["ResetType"]])
        return {"/redfish/v1": {"Systems": {"@odata.id": self.SYSTEMS}},
                self.SYSTEMS: {"Members": [{"@odata.id": f"{self.SYSTEMS}/{key}"} for key in self.machines]}}.get(path)


class Proxmox(WebDevice):
    """A hypervisor named "pve"."""

    PORT = 8006

    def answer(self, path, headers, body):
        path = path.removeprefix("/api2/json/")
        if path == "access/ticket" and dict(parse_qsl(body)).get("password") == PASSWORD:
            return {"data": {"ticket": "ticket", "CSRFPreventionToken": "token"}}
        if (found := re.fullmatch(r"nodes/pve/qemu/(\d+)/status/(current|start|stop)", path)) and found[1] in self.machines:
            if found[2] == "current":
                return {"data": {"status": "running" if self._is_on(found[1]) else "stopped"}}
            return self._switch(found[1], found[2] == "start")
        guests = [{"vmid": key, "name": guest.name, "status": "running" if guest.is_powered else "stopped"} for key, guest in self.machines.items()]
        return {"nodes": {"data": [{"node": "pve"}]}, "nodes/pve/qemu": {"data": guests}}.get(path)


class EC2(WebDevice):
    """Describes instances, but does not switch them. A client must resolve `HOST_NAME` to the address, and trust `certificate`."""

    REGION = "eu-west-1"
    HOST_NAME = f"ec2.{REGION}.amazonaws.com"

    def answer(self, path, headers, body):
        request = dict(parse_qsl(body))
        if request.get("Action") != "DescribeInstances":
            return None
        items = "".join(
            f"<item><instanceId>{key}</instanceId><instanceState><name>{'running' if self._is_on(key) else 'stopped'}</name></instanceState></item>"
            for key in self.machines if request.get("Filter.1.Value.1", key) == key)
        return f"<DescribeInstancesResponse><reservationSet><item><instancesSet>{items}</instancesSet></item></reservationSet></DescribeInstancesResponse>"


class _Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def handle(self):
        # A client may lose its power at any time.
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self):
        device, body = self.server.device, self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        answer = None if device.is_down else device.answer(self.path.rstrip("/"), self.headers, body)
        content = (answer if isinstance(answer, str) else json.dumps(answer or {"data": None})).encode()
        self.send_response(200 if answer else 403)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET

    def log_message(self, *_):
        pass
