"""An HTTP server, and an SMTP server that requires STARTTLS and a login: notification-receivers.py ADDRESS DIRECTORY

They append each message as JSON to the files "hook" and "mail". The HTTP server answers 503 while the file "refuse" exists.
Both refuse a message for good that contains "poison".
"""
import email
import email.policy
import http.server
import json
import logging
import os
import ssl
import sys

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

address, directory = sys.argv[1:]


def record(way, message):
    with open(f"{directory}/{way}", "a") as file:
        print(json.dumps(message), file=file)


class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if "poison" in message["text"]:
            return self.send_error(400)
        is_accepted = self.path == "/token" and not os.path.exists(f"{directory}/refuse")
        if is_accepted:
            record("hook", message)
        self.send_response(204 if is_accepted else 503)
        self.end_headers()

    def log_message(self, *_):
        pass


class Mail:
    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        if "poison" in message.get_content():
            return "554 Rejected"
        record("mail", {"subject": message["subject"], "text": message.get_content().replace("\r\n", "\n")})
        return "250 OK"


logging.disable()
tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain(f"{directory}/ca.pem", f"{directory}/key.pem")
Controller(Mail(), hostname=address, port=8587, server_hostname="mail", ready_timeout=30, tls_context=tls, require_starttls=True, auth_required=True,
           authenticator=lambda *call: AuthResult(success=tuple(call[-1]) == (b"ops", b"sesame"), handled=False)).start()
hooks = http.server.HTTPServer((address, 8080), Hook)
print("ready", flush=True)
hooks.serve_forever()
