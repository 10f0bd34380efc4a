"""What keeps an idle cluster cheap must not change what it notices: the check worker, cached simulations and agents' metadata."""
import random
import time

import pytest

from harness.lab import eventually

SERVER = """import http.server, os, socket, ssl, struct, sys, time
port = int(sys.argv[1])
if port == 8023:
    with socket.create_server(("", port)) as server, open(f"/run/connections.{port}", "a") as file:
        server.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        while True:
            server.accept()[0].close()  # resets the connection
            print(file=file, flush=True)
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def setup(self):
        super().setup()
        with open(f"/run/connections.{port}", "a") as file:
            print(file=file)
    def do_GET(self):
        time.sleep(9999 if os.path.exists(f"/run/hang.{port}") else 0.2)
        self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n")
server = http.server.ThreadingHTTPServer(("", port), Handler)
if port == 8443:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("/etc/server.pem", "/etc/server.key")
    server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
CHECKS = {8080: "http://localhost:8080/", 8443: "https://localhost:8443/", 8022: "tcp://localhost:8022", 8023: "tcp://localhost:8023"}
WORKER = "$(pgrep -x lockstep-checks)"


@pytest.mark.parametrize("faults", [6, pytest.param(100, marks=pytest.mark.long)])
def test_check_worker_can_be_killed_or_paused_without_harm(start_lab, faults):
    lab = start_lab(1)
    lab.form_cluster()
    host, = lab.hosts
    host.write("/usr/local/bin/server", SERVER)
    host.sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other -keyout /etc/server.key -out /etc/server.pem")
    host.add_unit("app@.service", "[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/server %i\n")
    assert not host.sh(f"echo {WORKER}").strip()
    lab.configure("property stonith-enabled=false\n" + "".join(
        f"primitive app{port} systemd:app@{port} meta health-check={url} health-timeout=3s health-fall=1 op monitor interval=300ms\n"
        for port, url in CHECKS.items()))
    assert host.sh(f"ps -o user=,supgrp= {WORKER}").split() == ["nobody", "-"]

    def await_checks(ports, count=1):
        def connections():
            return [host.run("cat", f"/run/connections.{port}").stdout.count("\n") for port in ports]
        before = connections()
        eventually(lambda: all(now >= then + count for now, then in zip(connections(), before)), "new connections")

    processes = host.sh("pgrep -f '^/usr/bin/python3 /usr/local/bin/server'")
    for fault in range(faults):
        time.sleep(random.random() / 2)
        # The first pause outlasts the checks' timeout, and the second lasts until the daemon replaces the worker.
        host.sh(f"worker={WORKER}; " + ["kill -KILL $worker", "kill -STOP $worker; sleep 3.2; kill -CONT $worker || true",
                                        "kill -STOP $worker; while [ -e /proc/$worker ]; do sleep 0.1; done"][fault % 3])
        await_checks(CHECKS, 2)
    assert host.sh("pgrep -f '^/usr/bin/python3 /usr/local/bin/server'") == processes and host.status().find("failures/failure") is None

    # Checks resume when a missing libcurl is installed.
    host.sh(f"mkdir /run/saved; cd /usr/lib/*-linux-gnu; mv libcurl*.so.4 /run/saved; kill {WORKER}")
    eventually(lambda: "libcurl" in host.sh("crm status"), "the warning")
    host.sh("mv /run/saved/* /usr/lib/*-linux-gnu")
    await_checks(CHECKS, 2)

    # A check that hangs delays no other, and counts when its time is up.
    host.sh("crm --wait resource meta app8080 set health-timeout 1h; sleep 1; touch /run/hang.8080")
    await_checks([8443, 8022], 5)
    host.sh("touch /run/hang.8443")
    eventually(lambda: "the health check failed" in host.sh("crm status"), "the failure")
    host.sh("rm /run/hang.*; crm --wait resource stop app8080 app8443 app8022 app8023")
    eventually(lambda: host.run("pgrep", "-x", "lockstep-checks").returncode == 1, "the worker to end")


def test_status_and_metadata_follow_changes(pair):
    host = pair.hosts[0]
    agent = "/usr/lib/ocf/resource.d/pacemaker/Dummy"
    pair.configure("""primitive d ocf:pacemaker:Dummy op monitor interval=1s
                      primitive p ocf:lockstep:Process params command="exec sleep 999" logfile=/var/log/p.log
                      location home /^[dp]$/ 100: n1""")

    def status():
        return " ".join(host.sh("crm status").split()), host.sh("stat -c %y /run/lockstep/lockstep-simulation")

    eventually(lambda: status()[1] == status()[1], "a status without a new simulation")
    assert "If n1 fails" not in status()[0]
    # Only the time changes after this.
    soon = host.sh("date -d '5 seconds' '+%F %T'").strip()
    pair.configure(f"location away d rule -inf: #uname eq n2 and date gt '{soon}'")
    eventually(lambda: "If n1 fails, d cannot run anywhere" in status()[0], "the new prediction")

    host.sh(f"sed -i '2i [ $1 != meta-data ] || touch /run/read.ocf' {agent}")
    eventually(lambda: host.run("test", "-e", "/run/read.ocf").returncode == 0, "the metadata to be read again")
    host.sh("for n in $(seq 101); do cibsecret -C set gone$n password secret; done")
    host.sh("crm --wait resource stop p; truncate -s 2G /var/log/p.log; crm check survive || true")
    eventually(lambda: "n1 has 2048 MB in /var/log/p.log" in status()[0], "the warning about the log")
    assert "the secrets of 101 deleted resources" in status()[0]


def test_large_change_keeps_concurrent_and_hidden_objects(pair):
    host = pair.hosts[0]
    pair.configure("""primitive d ocf:pacemaker:Dummy
                      location hidden d 1: n1
                      role placing read cib write type:constraints deny ref:hidden
                      acl_target alice placing
                      property enable-acl=true""")
    many = "seq -f 'location {}%g d 1: n1' 250".format
    host.sh(f"useradd -g haclient alice; ({many('a')}; sleep 2; crm configure location other d 1: n1 >&2; echo commit) | crm configure")
    assert host.run("sh", "-c", f"{many('b')} | crm configure load update -", user="alice").returncode == 0
    host.sh(f"{many('c')} | crm configure load update -")
    assert host.sh("cibadmin -Q -o constraints").count('rsc="d"') == 752
