"""`crm protect`, health checks, readiness and virtual IP addresses, on real systemd."""
from harness.lab import CLIENTS, SERVICE_ADDRESS, eventually

APPLICATION = '''import http.server, os, socket, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        is_sick = self.path == "/health" and os.path.exists("/run/sick")
        self.send_response(503 if is_sick else 200)
        self.end_headers()
        self.wfile.write(b"database unreachable" if is_sick else socket.gethostname().encode())
    def log_message(self, *_): pass
if os.path.exists("/run/broken"): sys.exit("cannot open the ledger")
print("listening", flush=True)
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
'''
UNIT = "[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/myapp.py\n[Install]\nWantedBy=multi-user.target\n"
PROTECT = f"crm protect myapp.service --address {SERVICE_ADDRESS} --check http://localhost:8080/health --interval 1s --file /etc/myapp"


def install(host):
    host.write("/usr/local/bin/myapp.py", APPLICATION)
    host.add_unit("myapp.service", UNIT)
    host.sh("systemctl enable myapp")


def words(host, command, status=0):
    return " ".join(host.sh(f"{command} 2>&1", status=status).split())


def main_process(host):
    return host.sh("systemctl show --value -p MainPID myapp")


def test_unit_is_adopted_recovered_and_handed_back(pair):
    n1, n2 = pair.hosts
    install(n2)
    n2.sh("mkdir /etc/myapp; echo port=8080 >/etc/myapp/conf; systemctl start myapp")
    before, configuration = main_process(n2), n1.sh("crm configure show")
    refusal = words(n2, PROTECT, status=1)
    assert "n1: the unit myapp.service is missing" in refusal and "n1: /etc/myapp does not exist" in refusal
    assert n1.sh("crm configure show") == configuration and n2.sh("systemctl is-enabled myapp") == "enabled\n"

    install(n1)
    assert "myapp is protected. It is running on n2" in words(n2, f"{PROTECT} --copy-files")
    assert main_process(n2) == before and n1.sh("cat /etc/myapp/conf") == "port=8080\n"
    assert [host.sh("systemctl is-enabled myapp", status=1) for host in pair.hosts] == ["disabled\n"] * 2
    assert "adoption" not in n1.sh("crm configure show")

    n2.sh("echo port=8081 >/etc/myapp/conf")
    assert "/etc/myapp/conf differs between n1 and n2" in words(n1, "crm check survive")
    assert "+port=8081" in words(n2, "crm resource sync myapp", status=1) and n1.sh("cat /etc/myapp/conf") == "port=8080\n"
    n2.sh("crm --force resource sync myapp")
    assert n1.sh("cat /etc/myapp/conf") == "port=8081\n" and "differs" not in words(n1, "crm status")

    n1.sh("mv /usr/local/bin/myapp.py /run")
    assert "n1 could not start myapp, because /usr/local/bin/myapp.py does not exist" in words(n2, "crm check survive n2", status=1)
    n1.sh("mv /run/myapp.py /usr/local/bin")

    pair.network.set_cable("n2", False, CLIENTS)
    eventually(lambda: pair.locations("myapp") == ["n1"], "the application to leave the dead link")
    assert "eth1 on n2 has no carrier" in words(n1, "crm status") and n1.status().find("failures/failure") is None
    pair.network.set_cable("n2", True, CLIENTS)
    eventually(lambda: "no carrier" not in words(n1, "crm status"), "the link to count again")

    n1.sh("touch /run/sick /run/broken")
    eventually(lambda: pair.locations("myapp") == ["n2"], "the application to leave the node where it is sick")
    eventually(lambda: "cannot open the ledger" in words(n2, "crm status"), "the status to show the last lines")
    assert "cannot open the ledger" in words(n2, "crm resource log myapp")

    n1.sh("crm unprotect myapp")
    assert n1.sh("crm configure show") == configuration and pair.fenced() == []
    assert (n1.is_active("myapp"), n2.is_active("myapp"), n2.sh("systemctl is-enabled myapp")) == (False, True, "enabled\n")
