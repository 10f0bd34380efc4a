"""The webhook that receives the cluster's notifications. It is on the BMCs' network, which no fault cuts."""
import http.server
import json
import threading

from harness import run
from harness.lab import MANAGEMENT

ADDRESS = f"10.77.{MANAGEMENT}.250"


class Inbox:
    """`messages` has the JSON objects that have arrived, oldest first."""

    def __init__(self, network, timeline):
        self.url, self.messages = f"http://{ADDRESS}:8080/", []
        messages = self.messages

        class Hook(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                messages.append(message := json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                timeline.note("message", f"{message['state']} ({message['incident']}): {' '.join(message['text'].split())}")
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        run("ip", "address", "add", f"{ADDRESS}/24", "dev", network.bridge(MANAGEMENT))
        threading.Thread(target=http.server.ThreadingHTTPServer((ADDRESS, 8080), Hook).serve_forever, daemon=True).start()

    def incidents(self):
        """Returns the latest message about each incident, by its ID."""
        return {message["incident"]: message for message in list(self.messages)}
