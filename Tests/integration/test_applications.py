"""`crm protect`, health checks, readiness and virtual IP addresses, on real systemd."""
import json
import shutil
import subprocess
import time

import pytest

from harness import read_file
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
PROTECT = f"crm protect myapp.service --address {SERVICE_ADDRESS} --check http://localhost:8080/health --interval 1s --file /etc/myapp --data none"
# Longer than the default of VirtualIP's link_delay, in seconds.
PAST_LINK_DELAY = 4.5
# The hosts are containers themselves. They cannot create every kind of cgroup, or keep an overlay on their own overlay.
PODMAN_FILES = {
    "/etc/containers/containers.conf": """[containers]\ncgroups = "disabled"\ndefault_ulimits = []\ndefault_sysctls = []\nnetns = "host"\nutsns = "host"
        [engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\nruntime = "crun"\n""",
    "/etc/containers/storage.conf": '[storage]\ndriver = "overlay"\nrunroot = "/run/containers/run"\ngraphroot = "/run/containers/graph"\n',
}
# The image is nearly empty, because its containers get the host's /usr.
IMPORT_IMAGE = """mkdir -p /tmp/image/usr; cd /tmp/image; for name in bin lib lib64; do ln -sf usr/$name .; done
    tar -c . | podman import --quiet --change 'CMD ["python3", "/usr/local/bin/myapp.py"]' --change STOPSIGNAL=SIGINT - localhost/wiki"""


def install(host):
    host.write("/usr/local/bin/myapp.py", APPLICATION)
    host.add_unit("myapp.service", UNIT)
    host.sh("systemctl enable myapp")


def words(host, command, status=0):
    return " ".join(host.sh(f"{command} 2>&1", status=status).split())


def main_process(host):
    return host.sh("systemctl show --value -p MainPID myapp")


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed; run: tools/packages test")


def on_client(lab, *command):
    return subprocess.run(["ip", "netns", "exec", lab.network.namespace("client"), *command], capture_output=True, text=True, check=False).stdout


def answer(lab, place=f"{SERVICE_ADDRESS}:8080"):
    """Returns what a client gets, which is the name of the host that serves it, or nothing."""
    return on_client(lab, "curl", "--silent", "--noproxy", "*", "--max-time", "1", f"http://{place}/").strip()


def holders(lab, address):
    return [host.name for host in lab.hosts if host.run("ip", "-oneline", "address", "show", "to", address).stdout]


def actions(host, resource):
    """Returns a value that changes whenever the cluster starts or stops the resource."""
    host.sh("crm_resource --wait")
    return sorted((entry.get("call"), entry.get("task")) for entry in host.status().iterfind(f".//resource_history[@id='{resource}']/operation_history"))


def wait_for_status(host, text, is_shown=True):
    eventually(lambda: (text in " ".join(host.run("crm", "status").stdout.split())) == is_shown, f"the status to {'show' if is_shown else 'lose'}: {text}")


def test_unit_is_adopted_recovered_and_handed_back(pair):
    n1, n2 = pair.hosts
    install(n2)
    n2.sh("mkdir /etc/myapp; echo port=8080 >/etc/myapp/conf; systemctl start myapp")
    n1.sh("crm resource meta fence-n1 set independent-power true; crm resource meta fence-n2 set independent-power true")
    before, configuration = main_process(n2), n1.sh("crm configure show")
    refusal = words(n2, PROTECT, status=1)
    assert "n1: the unit myapp.service is missing" in refusal and "n1: /etc/myapp does not exist" in refusal
    assert n1.sh("crm configure show") == configuration and n2.sh("systemctl is-enabled myapp") == "enabled\n"

    install(n1)
    # A unit outside systemd's directories must survive being disabled.
    n1.sh("systemctl disable myapp; mv /etc/systemd/system/myapp.service /usr/local; systemctl enable /usr/local/myapp.service")
    n1.sh("mkdir /etc/myapp; echo port=8080 >/etc/myapp/conf")
    assert "myapp is protected. It is running on n2" in words(n2, PROTECT)
    assert main_process(n2) == before and n1.sh("cat /etc/myapp/conf") == "port=8080\n"
    assert [host.sh("systemctl is-enabled myapp", status=1) for host in pair.hosts] == ["linked\n", "disabled\n"]

    n2.sh("echo port=8081 >/etc/myapp/conf")
    assert "/etc/myapp/conf differs between n1 and n2" in words(n1, "crm check survive")
    assert "+port=8081" in words(n2, "crm resource sync myapp", status=1) and n1.sh("cat /etc/myapp/conf") == "port=8080\n"
    n2.sh("crm --force resource sync myapp")
    assert n1.sh("cat /etc/myapp/conf") == "port=8081\n" and "differs" not in words(n1, "crm status")

    n1.sh("mv /usr/local/bin/myapp.py /run")
    assert "n1 is not ready to run myapp, because /usr/local/bin/myapp.py does not exist" in words(n2, "crm check survive n2", status=1)
    n2.sh("crm resource meta myapp set readiness-check false; crm check survive n2; crm resource meta myapp delete readiness-check")
    n1.sh("mv /run/myapp.py /usr/local/bin")

    pair.network.set_cable("n2", False, CLIENTS)
    eventually(lambda: pair.locations("myapp") == pair.locations("myapp-vip") == ["n1"], "the application to leave the dead link")
    n1.sh("crm_resource --wait")
    assert "eth1 on n2 has no carrier" in words(n1, "crm status") and n1.status().find("failures/failure") is None
    pair.network.set_cable("n2", True, CLIENTS)
    eventually(lambda: "no carrier" not in words(n1, "crm status"), "the link to count again")

    n1.sh("touch /run/sick /run/broken")
    eventually(lambda: pair.locations("myapp") == pair.locations("myapp-vip") == ["n2"], "the application to leave the node where it is sick")
    eventually(lambda: "cannot open the ledger" in words(n2, "crm status"), "the status to show the last lines")
    assert "cannot open the ledger" in words(n2, "crm resource log myapp")

    n1.sh("crm_resource --wait; crm unprotect myapp; crm_resource --wait")
    assert n1.sh("crm configure show") == configuration and pair.fenced() == []
    assert (n1.is_active("myapp"), n2.is_active("myapp"), n2.sh("systemctl is-enabled myapp")) == (False, True, "enabled\n")


def test_command_runs_as_its_user_with_each_kind_of_check(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.write("/usr/local/bin/myapp.py", APPLICATION)
        host.write("/usr/local/bin/shop", "#!/bin/sh\necho $$ >/tmp/shop.pid; sleep 4; exec python3 /usr/local/bin/myapp.py\n")
        # It counts its calls, and fails once for each line in /run/failures.
        host.write("/usr/local/bin/check", "#!/bin/sh\necho >>/run/checks; [ -s /run/failures ] || exit 0; sed -i 1d /run/failures; echo too slow; exit 1\n")
        host.sh("chmod 755 /usr/local/bin/shop /usr/local/bin/check")
    add_user = "groupadd -g 4001 till; groupadd -g 4000 shop; useradd -u 4000 -g shop -G till shop"
    protect = f"crm protect --command /usr/local/bin/shop --user shop --address {SERVICE_ADDRESS} --check tcp://localhost:8080 --interval 1s --data none"
    n1.sh(add_user)
    assert "n2: the user shop does not exist" in words(n1, protect, status=1)
    n2.sh(add_user)

    # The application needs longer to start than health-fall monitors take.
    assert "shop is protected" in words(n1, protect)
    host, other = (n1, n2) if answer(pair) == "n1" else (n2, n1)
    assert answer(pair) == host.name
    identity = words(host, "grep -E '^(Uid|Gid|Groups):' /proc/$(cat /tmp/shop.pid)/status")
    assert identity == "Uid: 4000 4000 4000 4000 Gid: 4000 4000 4000 4000 Groups: 4000 4001"

    def set_check(check):
        other.sh(f"crm --wait resource meta shop set health-check '{check}'")

    def wait_for_checks(count):
        host.write("/run/checks", "")
        eventually(lambda: len(read_file(f"/proc/{host.pid}/root/run/checks")) >= count, f"{count} health checks")

    before = actions(other, "shop")
    set_check("https://localhost:8443/")
    wait_for_status(other, f"The health check of shop on {host.name} is being ignored")
    assert f"never passed on {host.name}" in words(other, f"crm check survive {host.name}", status=1)
    time.sleep(4)
    host.sh("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=elsewhere -keyout /run/key -out /run/certificate 2>&1
        systemd-run --quiet openssl s_server -www -accept 8443 -key /run/key -cert /run/certificate""")
    wait_for_status(other, "is being ignored", is_shown=False)
    set_check("/usr/local/bin/check")
    wait_for_checks(2)
    host.write("/run/failures", "\n" * 2)
    wait_for_checks(4)
    assert actions(other, "shop") == before and other.status().find("failures/failure") is None

    host.write("/run/failures", "\n" * 3)
    wait_for_status(other, "the command exited with status 1, too slow")
    eventually(lambda: answer(pair) == host.name, "the restart after the failed checks")
    other.sh("crm --wait resource cleanup shop")

    host.sh("touch /run/broken; kill -KILL $(cat /tmp/shop.pid)")
    wait_for_status(other, "cannot open the ledger")
    assert "cannot open the ledger" in words(other, "crm resource log shop")
    host.sh("rm /run/broken")
    eventually(lambda: answer(pair), "the recovery from the crash")
    assert pair.fenced() == []


def test_acl_users_get_only_the_logs_that_they_may_read_and_no_files(start_lab):
    lab = start_lab(2)
    lab.form_cluster()
    n1, n2 = lab.hosts
    for host in lab.hosts:
        host.sh("useradd -g haclient ann; useradd -g haclient bob; hostname >/etc/secret; chmod 600 /etc/secret")
    lab.configure("property stonith-enabled=false enable-acl=true\n" + "".join(
        f"""primitive {name} ocf:lockstep:Process params command="cat /run/{name}; exec sleep 999" meta required-files=/etc/secret op monitor interval=1s
        location {name}-home {name} inf: n2\n""" for name in ("open", "hidden")) + """
        role operator read cib write ref:open deny ref:hidden
        role administrator write cib
        acl_target ann operator
        acl_target bob administrator""")
    n2.sh("echo public-words >/run/open; echo private-words >/run/hidden; crm --wait resource restart open; crm --wait resource restart hidden")
    n2.sh("kill $(cut -d ' ' -f 1 /run/resource-agents/Process-*.pid)")
    for text in ("public-words", "private-words"):
        wait_for_status(n1, text)

    def typed(user, command):
        result = n1.run("sh", "-c", f"{command} 2>&1", user=user)
        print(f"{user}$ {command}\n{result.stdout}")
        return result.returncode, result.stdout

    def call(user, target, **body):
        data = f"--data '{json.dumps(body)}'" if body else ""
        return typed(user, f"curl --silent --write-out ' %{{http_code}}' --unix-socket /run/lockstep/lockstep.sock {data} http://localhost/v1/{target}")[1]

    for text in (typed("ann", "crm status")[1], call("ann", "status"), typed("ann", "crm resource log open")[1]):
        assert "public-words" in text and "private-words" not in text
    status, text = typed("ann", "crm resource log hidden")
    assert status != 0 and "private-words" not in text
    assert call("ann", "nodes/n2/tasks", kind="log", arguments=["open", "hidden"]).endswith(" 403")
    assert "private-words" in typed("bob", "crm resource log hidden")[1]

    configuration = n1.sh("crm configure show")
    for user in ("ann", "bob"):
        for setting in ("health-check /bin/true", "required-files /etc/shadow"):
            status, text = typed(user, f"crm resource meta open set {setting}")
            assert status != 0 and "only root and hacluster" in " ".join(text.split())
        status, text = typed(user, "crm --force resource sync open")
        assert status != 0 and "only root and hacluster" in " ".join(text.split())
        for kind in ("list-files", "read-file", "write-file", "last-lines", "unit", "inspect", "request"):
            assert call(user, "nodes/n2/tasks", kind=kind, arguments=["/etc/secret"]).endswith(" 403")
    assert call(None, "nodes/n2/tasks", kind="read-file", arguments=["/etc/secret"]).endswith(" 200")
    assert n1.sh("crm configure show") == configuration and n2.sh("cat /etc/secret") == "n2\n"
    assert typed("ann", "crm resource stop open")[0] == 0


def test_containers_are_adopted_created_and_recovered(pair):
    need("podman", "crun")
    n1, n2 = pair.hosts
    for host in pair.hosts:
        for path, text in (PODMAN_FILES | {"/usr/local/bin/myapp.py": APPLICATION}).items():
            host.write(path, text)
    options = f"--address {SERVICE_ADDRESS} --check http://localhost:8080/health --interval 1s --data none"
    protect_image = f"crm protect --image localhost/wiki --run-options '-v /usr:/usr:ro' {options}"
    n2.sh(IMPORT_IMAGE)
    assert "n1: the image localhost/wiki" in words(n2, protect_image, status=1)
    n1.sh(IMPORT_IMAGE)
    assert "-v wiki-pages:/pages" in words(n1, "crm protect --image localhost/wiki --run-options '-v /pages' --data disposable", status=1)
    assert "the volume pages" in words(n1, "crm protect --image localhost/wiki --run-options '-v pages:/pages'", status=107)

    def process(host, name):
        return host.run("podman", "inspect", "--format={{.State.Pid}}", name).stdout.strip()

    n1.sh("podman create --name brief --rm localhost/wiki")
    assert "without --rm" in words(n1, "crm protect --container brief", status=1)
    assert "exists already" in words(n1, "crm protect --image localhost/wiki --name brief", status=1)
    assert "Remove --restart" in words(n1, "crm protect --image localhost/wiki --run-options=--restart=always", status=1)
    assert "each start deletes" in words(n1, f"{protect_image} --data local", status=1)
    for host in pair.hosts:
        host.sh("podman create --name full -v /pages localhost/wiki")
    assert "the volume at /pages" in words(n1, "crm protect --container full", status=107)

    n2.sh("podman run --detach --name notes -v /usr:/usr:ro localhost/wiki")
    assert "n1: the container notes" in words(n2, f"crm protect --container notes {options}", status=1)
    n1.sh("podman create --name notes -v /usr:/usr:ro localhost/wiki")
    before = process(n2, "notes")
    assert "notes is protected. It is running on n2" in words(n1, f"crm protect --container notes {options}")
    assert process(n2, "notes") == before and answer(pair) == "n2"
    n1.sh("crm --wait resource move g-notes n1")
    assert answer(pair) == "n1" and process(n2, "notes") == "0"
    n1.sh("crm unprotect notes")

    assert "WARNING" not in words(n2, protect_image)
    host, other = (n1, n2) if answer(pair) == "n1" else (n2, n1)
    before = process(host, "wiki")
    host.sh("podman kill wiki")
    eventually(lambda: process(host, "wiki") not in (before, "0", "") and answer(pair) == host.name, "a new container")
    assert "listening" in words(other, "crm resource log wiki") and pair.fenced() == []

    host.sh("podman commit --change 'VOLUME /new' notes localhost/wiki")
    assert "-v wiki-new:/new" in words(other, "crm protect wiki", status=1)
    host.sh("podman kill wiki")
    eventually(lambda: answer(pair) == other.name, "the node whose image has no anonymous volume")
    other.sh("crm_resource --wait")

    # Without podman, the container must neither be taken for stopped nor be left running.
    before = process(other, "wiki")
    other.sh("echo invalid >/etc/containers/storage.conf; rm /run/resource-agents/Container-wiki.pid")
    assert f"{other.name}: cannot inspect wiki" in words(host, "crm protect wiki", status=1)
    other.sh(f"""export OCF_RESKEY_name=wiki OCF_RESKEY_CRM_meta_timeout=1500; cd /usr/lib/ocf/resource.d/lockstep
                 ./Container monitor; ./Container stop; test ! -e /proc/{before}/root""")


@pytest.mark.long
def test_containers_keep_their_data_and_have_one_owner(pair):
    need("podman", "crun")
    n1, n2 = pair.hosts
    for host in pair.hosts:
        for path, text in (PODMAN_FILES | {"/usr/local/bin/myapp.py": APPLICATION}).items():
            host.write(path, text)
        # The stock agent needs /bin/true in the container.
        host.sh(f"mkdir -p /tmp/image; touch /tmp/image/seed; {IMPORT_IMAGE.replace('bin lib', 'lib')}")
        host.sh("podman create --name notes -v /usr:/usr:ro localhost/wiki")
    n1.sh("podman generate systemd --name notes >/etc/systemd/system/notes.service; systemctl enable notes")
    assert "Protect that unit instead" in words(n1, "crm protect --container notes", status=1)
    n1.sh("systemctl disable notes")
    assert "Move --name out" in words(n1, "crm protect --image localhost/wiki --run-options '--name other'", status=1)
    assert "Remove --pid" in words(n1, "crm protect --image localhost/wiki --run-options=--pid=host", status=1)
    assert "the volume kafka" in words(n1, "crm protect --image localhost/wiki --run-options '-v kafka:/data/logs'", status=107)

    assert "It is running on n2" in words(n2, "crm protect --container notes --data local")
    n1.sh("podman start notes")
    eventually(lambda: not n1.sh("podman ps --quiet"), "the second copy to be stopped", 120)
    n2.sh("kill -KILL $(podman inspect --format={{.State.ConmonPid}} notes); crm resource restart notes; podman exec notes true")
    n2.sh("crm --wait resource stop notes; podman rm notes; crm --wait resource start notes || :")
    assert "cannot find the container notes" in words(n2, "crm status") and not n2.sh("podman ps --all --quiet")

    n1.sh("crm protect --image localhost/wiki --run-options '-dv /usr:/usr:ro -v pages:/pages --uts private --network none' --data local")
    assert n1.sh("podman exec wiki uname -n") == "wiki\n"
    assert "no longer use the data in pages" in words(n1, "crm protect wiki --run-options '-v /usr:/usr:ro -v typo:/pages'")
    n1.sh("podman cp /etc/passwd wiki:/orders")
    assert "podman start wiki" in words(n1, "crm unprotect wiki")
    n1.sh("podman cp wiki:/orders /run; podman volume exists pages; podman commit wiki localhost/copy")
    n1.sh("""podman create --name mine -v /usr:/usr:ro localhost/copy python3 -c 'import ctypes, threading, time
threading.Thread(target=time.sleep, args=[900]).start(); ctypes.CDLL(None).pthread_exit(0)'""")
    assert "exists already" in words(n1, "crm protect --image localhost/wiki --name mine", status=1)
    # Its first thread becomes a zombie, and the second runs on.
    n1.sh("""export OCF_RESKEY_name=mine OCF_RESKEY_CRM_meta_timeout=1500; cd /usr/lib/ocf/resource.d/lockstep; podman init mine; ./Container start
             process=/proc/$(podman inspect --format={{.State.Pid}} mine); until grep -q zombie $process/status; do sleep 0.1; done
             ./Container monitor; ./Container stop; ! grep -s 'Threads:.2' $process/status""")


def test_stateless_services_run_on_all_nodes_and_only_their_addresses_move(pair):
    need("nginx", "haproxy")
    n1, n2 = pair.hosts
    for host in pair.hosts:
        install(host)
        host.write("/etc/nginx/nginx.conf", "pid /run/nginx.pid;\nerror_log /run/nginx.log;\nevents {\n}\n"
                                            f"http {{\nserver {{\nlisten 80;\nreturn 200 {host.name};\n}}\n}}\n")
        host.write("/etc/haproxy/haproxy.cfg", "global\nmaxconn 100\nlisten site\nmode http\nbind :81\n"
                                               f"http-request return content-type text/plain string {host.name}\n")
    n1.sh("crm --wait script run nginx id=web virtual-ip:ip=10.77.1.51; crm --wait script run haproxy id=proxy virtual-ip:ip=10.77.1.52")
    assert "It is running on n1 and n2" in words(n1, f"crm protect myapp --all-nodes --data none --address {SERVICE_ADDRESS}")
    for name, address, port, process in (("web", "10.77.1.51", 80, "cat /run/nginx.pid"), ("proxy", "10.77.1.52", 81, "cat /run/haproxy.pid"),
                                         ("myapp", SERVICE_ADDRESS, 8080, "systemctl show --value -p MainPID myapp")):
        place, before = f"{address}:{port}", [host.sh(process) for host in pair.hosts]
        # Without a health check, a unit counts as started before it listens.
        eventually(lambda: [answer(pair, f"10.77.1.{number}:{port}") for number in (1, 2)] == ["n1", "n2"], f"{name} to answer on both nodes")
        first, second = (n1, n2) if answer(pair, place) == "n1" else (n2, n1)
        n1.sh(f"crm --wait resource move g-{name} {second.name}; crm --wait resource clear g-{name}")
        assert [host.sh(process) for host in pair.hosts] == before
        assert answer(pair, place) == second.name

        second.sh(f"kill -KILL $({process})")
        eventually(lambda: answer(pair, place) == first.name, f"the address of {name} to leave the crashed instance")
        assert holders(pair, address) == [first.name] and first.sh(process) == before[pair.hosts.index(first)]

    n1.sh("crm --wait resource cleanup proxy")
    eventually(lambda: pair.locations("proxy") == ["n1", "n2"], "the proxy to run on both nodes")
    before = [host.sh("cat /run/haproxy.pid") for host in pair.hosts]
    n1.sh("crm resource restart proxy")
    assert not set(before) & {host.sh("cat /run/haproxy.pid") for host in pair.hosts}
    for host in pair.hosts:
        host.sh("echo tiemout >>/etc/haproxy/haproxy.cfg")
    assert "It was left running on" in words(n1, "crm resource restart proxy", status=1)
    assert "its last instance" in words(n1, "crm resource restart proxy", status=1)
    assert answer(pair, "10.77.1.52:81") in ("n1", "n2")
    assert pair.fenced() == []


def test_addresses_are_announced_and_leave_a_dead_link_only_for_a_better_one(pair):
    n1, n2 = pair.hosts
    six, network = "fd77::50", pair.network
    for name, number in network.hosts.items():
        subprocess.run(["ip", "-n", network.namespace(name), "address", "add", f"fd77::{number}/64", "dev", "eth1", "nodad"], check=True)
    pair.configure(f"""
        primitive four ocf:lockstep:VirtualIP params ip={SERVICE_ADDRESS} op monitor interval=10s
        primitive six ocf:lockstep:VirtualIP params ip={six} op monitor interval=10s
        primitive job ocf:pacemaker:Dummy
        group site four six job meta resource-stickiness=1
        primitive old IPaddr2 params ip=10.77.1.51 op monitor interval=10s
        location old-home old 10: n1""")
    n1.sh("crm --wait resource move site n2")
    for address in (SERVICE_ADDRESS, six):
        assert " 1 received" in on_client(pair, "ping", "-c", "1", address) and network.mac("n2", CLIENTS) in on_client(pair, "ip", "neighbor", "show", address)
    n1.sh("crm --wait resource move site n1; crm --wait resource clear site")
    # The client sends nothing meanwhile, so only an announcement can tell it.
    for address in (SERVICE_ADDRESS, six):
        eventually(lambda: network.mac("n1", CLIENTS) in on_client(pair, "ip", "neighbor", "show", address), f"the announcement of {address}")
        assert holders(pair, address) == ["n1"]

    def set_cables(is_plugged, *names):
        for name in names:
            network.set_cable(name, is_plugged, CLIENTS)

    before = actions(n1, "job"), actions(n1, "old")
    set_cables(False, "n1")
    time.sleep(1)
    set_cables(True, "n1")
    time.sleep(PAST_LINK_DELAY)
    assert (actions(n1, "job"), actions(n1, "old")) == before, "a flap has moved something"

    # A switch restarts.
    for is_plugged, names in ((False, ["n1", "n2"]), (True, ["n2", "n1"])):
        set_cables(is_plugged, *names)
        for name in names:
            wait_for_status(n1, f"eth1 on {name} has no carrier", is_shown=not is_plugged)
        if is_plugged:
            # The warning ends when the carrier returns, but the link takes no address until link_delay has passed.
            eventually(lambda: "link-down-" not in n1.sh("cibadmin --query --scope status"), "both links to count as working")
        assert (actions(n1, "job"), actions(n1, "old")) == before, f"something has moved when both links went {'up' if is_plugged else 'down'}"

    n1.sh("crm --wait node standby n2")
    set_cables(False, "n1")
    wait_for_status(n1, "eth1 on n1 has no carrier or no address, so clients cannot reach four, old and six there")
    assert (actions(n1, "job"), actions(n1, "old")) == before, "something has stopped although no other node could run it"
    n1.sh("crm --wait node online n2")
    assert [holders(pair, address) for address in (SERVICE_ADDRESS, six, "10.77.1.51")] == [["n2"], ["n2"], ["n1"]]
    assert " 1 received" in on_client(pair, "ping", "-c", "1", six) and n1.status().find("failures/failure") is None

    n1.run("crm", "--force", "--wait", "configure", "primitive", "typo", "ocf:lockstep:VirtualIP", "params", "ip=10.77.0.1")
    wait_for_status(n1, "10.77.0.1 is this node's own address")
    n1.sh("crm --wait resource stop typo; crm --wait configure delete typo")
    assert holders(pair, "10.77.0.1") == ["n1"] and pair.fenced() == []


def test_harmless_events_restart_no_application(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.write("/usr/local/bin/myapp.py", APPLICATION)
        host.add_unit("myapp.service", "[Service]\nExecStart=/bin/sh -c 'sleep 4; exec python3 /usr/local/bin/myapp.py'\n")
        host.add_unit("other.service", "[Service]\nExecStart=/bin/sleep infinity\n")
    # The node has no address in this network, so Linux would remove the second address together with the first.
    n1.sh("systemctl start other; crm protect other --address 192.168.5.1/24 --interface eth1 --data none; systemctl start myapp")
    eventually(lambda: n1.run("curl", "-fs", "localhost:8080").returncode == 0, "the application to listen")
    n1.sh("crm protect myapp --address 192.168.5.2/24 --interface eth1 --check http://localhost:8080/health --interval 1s --data none")
    n1.sh("crm --wait resource move g-other n2; ip -o address show eth1 | grep 192.168.5.2; systemctl restart myapp")
    before = main_process(n1)
    eventually(lambda: n1.run("curl", "-fs", "localhost:8080").returncode == 0, "the application to listen again")
    assert main_process(n1) == before and n2.status().find("failures/failure") is None
