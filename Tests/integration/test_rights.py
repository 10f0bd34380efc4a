"""The documented roles on real daemons: commands, the local API, Pacemaker's own tools, the web UI and a remote node.

Resources print marker values. A secret must appear nowhere, and a hidden parameter nowhere for a user who may not read it.
"""
import json
import re

from harness import REPOSITORY, read_file
from harness.lab import eventually

TOOLS = "/usr/local/pacemaker"
AGENT = r"""#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Loud"><parameters/><actions/></resource-agent>' ;;
start) echo "$OCF_RESKEY_stashed" >$state ;;
stop) rm -f $state $state.fail ;;
monitor)
    echo "$OCF_RESKEY_stashed" >>$state.seen
    [ -e $state ] || exit 7
    [ -e $state.fail ] || exit 0
    echo "ocf-exit-reason:refused $OCF_RESKEY_hidden $OCF_RESKEY_password $OCF_RESKEY_stashed" | tee /dev/stderr
    exit 1 ;;
esac
"""
RESOURCES = ("web", "near", "far", "app")
READING = ["cibadmin -Q", "crm_mon -1 -f -o", "crm_mon --output-as=xml", "crm_resource -O", "stonith_admin -H '*' -V"]
COMMANDS = ["status full", "status --output-as=json", "configure show", "explain", "check survive", "history events", "history outages",
            *(f"resource log {name}" for name in RESOURCES)]
API = "curl -sN --unix-socket /run/lockstep/lockstep.sock http://localhost/v1/"


def documented(guide):
    return re.findall(r"^crm configure (?:role|acl_target) .*", read_file(f"{REPOSITORY}/docs/how-to/{guide}"), re.M)


def said(host, user, commands):
    return host.run("sh", "-c", "exec 2>&1\n" + "\n".join(commands), user=user, limit=300).stdout


def web_requests(user):
    """Calls every endpoint that the web server's source declares, for every resource. The action `stop` is only previewed."""
    source = read_file(f"{REPOSITORY}/Sources/Tools/WebUI/WebEndpoint.swift")
    endpoints = re.findall(r"\w+", " ".join(re.findall(r"^    case (.*)", source, re.M)))
    assert {"log", "do", "history"} < set(endpoints)
    curl = f"curl -sk -H Content-Type:application/json -b /run/{user}.jar -c /run/{user}.jar -w ' %{{url}}=%{{http_code}}\n' https://localhost:7630/api/"
    bodies = [{"resource": name, "object": name} for name in RESOURCES] + [{"node": "n1"}]
    return [f"""{curl}login -d '{{"user": "{user}", "password": "open-sesame"}}'""",
            *(f"{curl}{name}?{next(iter(body.values()))} -d '{json.dumps(body | {'action': 'cleanup' if name == 'do' else 'stop'})}'"
              for name in endpoints for body in bodies),
            f"{curl}live -N -m 2"]


def test_documented_roles_do_and_see_only_what_they_are_granted(start_lab):
    def prepare(layer):
        layer.install_pacemaker_remote()
        for name in ("attrd_updater", "cibadmin", "crm_attribute", "crm_mon", "crm_resource", "stonith_admin"):
            layer.add(f"/usr/sbin/{name}", f"{TOOLS}/{name}")

    lab = start_lab(2, outsiders=["r1"], prepare=prepare)
    lab.form_cluster()
    (n1, n2), (r1,) = lab.hosts, lab.outsiders
    for host in (n1, n2, r1):
        host.sh("install -D /dev/stdin /usr/lib/ocf/resource.d/test/Loud", text=AGENT)
        host.sh("install /dev/stdin /usr/local/bin/record", text="#!/bin/sh\nenv >>/var/tmp/alerts\n")
    r1.sh("systemctl start pacemaker_remote")
    n1.sh("for user in alice reader guest; do useradd -g haclient $user; echo $user:open-sesame | chpasswd; done; crm web enable")
    n2.write("/etc/app.conf", "uses marker-stashed and marker-password\n")
    lab.configure("""
        property stonith-enabled=false
        alert record /usr/local/bin/record
        primitive r1 ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=20s
        primitive web ocf:pacemaker:Dummy
        primitive app ocf:lockstep:Process params command="cat /etc/app.conf; exec sleep 7777" op monitor interval=1s
        location app-home app resource-discovery=exclusive inf: n2""" + "".join(f"""
        primitive {name} ocf:test:Loud params hidden=marker-hidden password=marker-password stashed=marker-stashed op monitor interval=1s
        location {name}-home {name} rule -inf: #uname ne {node}""" for name, node in (("near", "n1"), ("far", "r1"))))

    # A secret reaches the remote node only for a resource that may run there, and no probe fails for lack of one.
    n1.sh("crm resource secret near stash stashed; crm resource secret far stash stashed; crm_resource --wait")
    r1.sh("rm /run/near.seen")
    n1.sh("crm resource refresh near; crm_resource --wait")
    assert r1.sh("cat /run/far /run/near.seen").split() == ["marker-stashed", "******"]
    assert (lab.locations("near"), lab.locations("far")) == (["n1"], ["r1"]) and n1.status().find("failures/failure") is None

    roles = documented("access.md") + documented("remote-nodes.md")
    assert len(roles) == 4 and "root" not in n1.sh("exec 2>&1\n" + "\n".join(roles))
    assert "equivalent to root" in n1.sh("crm configure role mail write type:alert 2>&1")
    lab.configure("role reading read cib\nacl_target reader reading\nproperty enable-acl=true")
    n1.sh("crm configure export >/run/exported; crm configure apply /run/exported; crm configure diff /run/exported")
    for role in ("operator", "r1-agents"):
        n1.sh("cibadmin --modify --xml-pipe",
              text=f"""<acl_role id="{role}"><acl_permission id="{role}-hides" kind="deny" xpath="//nvpair[@name='hidden']"/></acl_role>""")

    for user in ("alice", "reader"):
        n1.sh(f"systemd-run --uid={user} -p StandardOutput=file:/run/{user}.events {API}events -D -")
        eventually(lambda: " 200 " in n1.run("cat", f"/run/{user}.events").stdout, "the event stream")
    n1.sh("touch /run/near.fail")
    r1.sh("touch /run/far.fail")
    n2.sh("kill $(cut -d ' ' -f 1 /run/resource-agents/Process-app.pid)")
    eventually(lambda: len(n1.status().findall("failures/failure")) == 3 and "uses ******" in n1.sh("crm status"), "the failures")
    n1.sh("crm_resource --wait")

    pacemaker = [f"{TOOLS}/{command}" for command in READING]
    local = [*READING, *pacemaker, *(f"crm {command}" for command in COMMANDS),
             *(API + path for path in ("status", "cib", "attributes", "fencing", "fencing/configuration", "network"))]
    seen = {user: said(n1, user, local) + said(n1, None, [*web_requests(user), f"cat /run/{user}.events"]) for user in ("alice", "reader", "guest")}
    seen["r1"] = said(r1, None, pacemaker)
    for user in ("alice", "guest", "r1"):
        assert not re.findall(r".{0,200}marker-.{0,50}", seen[user]), user
    assert "resource-failed" in seen["alice"] and "uses ****** and ******" in seen["alice"] and "<lrm_rsc_op" in seen["r1"]
    assert "refused marker-hidden ****** ******" in seen["reader"] and "marker-stashed" not in seen["reader"]
    codes = {user: dict(re.findall(r"/api/(\w+\?\w+)=(\d+)", text)) for user, text in seen.items()}
    assert set(codes["guest"].values()) == {"403"}
    for request, users in {"log?app": "alice reader", "log?near": "reader", "log?n1": "reader", "plan?web": "alice", "plan?near": "", "do?near": "",
                           "catalog?web": "alice", "form?web": "alice", "definition?near": "alice reader"}.items():
        assert [user for user in ("alice", "reader") if codes[user][request] != "403"] == users.split(), request

    # Not even root finds a password in what the cluster records or sends.
    records = said(n1, None, [
        "crm status full", "crm history events", *(f"crm resource log {name}" for name in RESOURCES), "cibadmin -Q -o status",
        "cat /var/log/lockstep/* /var/tmp/alerts", "crm report --single-node /run/report; tar -xOf /run/report.tar*",
        'curl -sk -H "Authorization: Bearer $(cat /var/lib/lockstep/web/metrics-token)" https://localhost:7630/metrics'])
    assert all(text in records for text in ("CRM_alert_desc", "ha_cluster_pacemaker_nodes", "PRETTY_NAME"))
    assert not re.findall(r".{0,200}marker-(?:stashed|password)", records)

    # The arguments of a task are not options of the program that carries it out.
    for word in ("--help", "--file=/missing"):
        answer = said(n1, "reader", [API + "nodes/n2/tasks -d '" + json.dumps({"kind": "log", "arguments": ["app", word]}) + "'"])
        assert "uses ******" in answer, answer

    before = n1.sh("crm configure show")
    # The DC deletes a dampened attribute with its own rights, whatever ID a user has given to it.
    n1.sh("attrd_updater -n damped -B 1 -d 1")
    r1.sh(f"{TOOLS}/cibadmin -M -o status -p", text="""<node_state id="r1"><transient_attributes id="r1"><instance_attributes id="own">
        <nvpair id="it's" name="damped" value="1"/></instance_attributes></transient_attributes></node_state>""")
    n1.sh("attrd_updater -N r1 -n damped -U 2; attrd_updater -N r1 -n damped -D")
    eventually(lambda: 'id="it' not in n1.sh("cibadmin -Q -o status"), "the deletion")
    changes = ["crm_attribute -n enable-acl -v false", "crm_resource -r web -p fake -v x", "crm_resource -r web -m -p remote-node -v x",
               "attrd_updater -N n1 -n forbidden -U 1", "attrd_updater -n '#uname' -U forbidden", "attrd_updater -n shutdown -U forbidden",
               "crm_attribute -n '#kind' -v forbidden -l reboot"]
    for host, user in ((n1, "alice"), (n1, "reader"), (r1, None)):
        said(host, user, [f"{TOOLS}/{change}" for change in changes])
    r1.sh(f"{TOOLS}/attrd_updater -n permitted -U 1")
    eventually(lambda: "permitted" in n1.sh(API + "attributes"), "the remote node's attribute")
    assert "forbidden" not in n1.sh(API + "attributes") and n1.sh("crm configure show") == before
    assert n1.sh("cat /var/log/lockstep/*").count("the attribute forbidden was not changed") == 1
    assert n1.run("sh", "-ec", "crm resource move web n2; crm resource stop web", user="alice").returncode == 0
    n1.sh("crm configure delete acl_target:r1")
    assert "acl_target r1" not in n1.sh("crm configure show") and lab.locations("far") == ["r1"]
