"""After each round, the operator repairs everything by safe means. The cluster must then have kept its promises, and run all resources."""
import re
import time

from harness import wait_until
from operating import membership, processes, reports

# How many seconds each phase of a repair may take.
LIMIT = 150
# The settings with which the operator may have kept a resource from running, and its notes.
OBSTACLES = ["maintenance-mode", "maintenance", "is-managed", "standby", "target-role", "stop-all-resources", "shutdown-lock"]
LEFTOVERS = " | ".join([
    *(f"//configuration//nvpair[@name='{name}']" for name in OBSTACLES),
    *(f"//configuration//*[starts-with(@id,'{prefix}')]" for prefix in ("cli-", "extra-", "note-")), "//nvpair[starts-with(@name,'note-')]"])


def repair(installation):
    """Records a violation if the cluster does not recover."""
    if installation.has_failed():
        return
    first = installation.hosts[0]
    installation.timeline.note("operator", "the faults have ended, and the repair begins")
    for host in installation.hosts if installation.removed else []:  # Otherwise the invitation may have expired.
        installation.set_clock(host, 0)
    if not _persist(installation, _reunite, _absent, "the nodes did not reunite"):
        return
    installation.type(first, "lockstep cluster upgrade --abort --timeout 20")
    cibs = [host.run("cibadmin", "--query") for host in installation.hosts]
    if cib := next((result.stdout for result in cibs if result.returncode == 0), None):
        for moment, text in installation.ledger.settle(cib):
            installation.violations.add(text, moment)
    # A cleanup, or a new configuration, could correct what the cluster has got wrong.
    _remove_obstacles(installation)
    check_reports(installation)
    start_resources(installation)


def start_resources(installation):
    """Configures the resources, removes whatever keeps them from running, and records a violation unless they run."""
    _persist(installation, _release, _trouble, "the cluster did not recover")
    check_reports(installation)


def check_reports(installation, patience=30):
    """Records a violation if the cluster has been idle for `patience` seconds, and still reports something untrue."""
    began = quiet_since = time.monotonic()
    while not installation.has_failed() and time.monotonic() < began + LIMIT + patience:
        if _absent(installation):
            _remove_obstacles(installation)
            quiet_since = time.monotonic()
        elif _is_busy(installation):
            quiet_since = time.monotonic()
        elif not (untruths := reports.untruths(installation)):
            return
        elif time.monotonic() > quiet_since + patience:
            installation.violations.add(f"the cluster has been idle for {patience} s, but {'; '.join(untruths)}")
        time.sleep(1)


def _persist(installation, remedy, problem, failure):
    """Repeats the remedy until there is no problem, because fencing that was already under way can undo it."""
    deadline = time.monotonic() + LIMIT
    while not installation.has_failed():
        remedy(installation)
        if wait_until(15, lambda: installation.has_failed() or not problem(installation), 0.5):
            break
        if time.monotonic() > deadline:
            installation.violations.add(f"{failure} within {LIMIT} s of the repair: {problem(installation)}", is_timing=True)
    return not installation.has_failed()


def _reunite(installation):
    for host in installation.lab.outsiders + installation.hosts:
        host.waits_in_firmware = False
        host.power_on()
    if installation.remote:
        installation.remote.run("systemctl", "start", "--no-block", "pacemaker_remote")
    for host in installation.members():
        wait_until(20, lambda: host.run("systemctl", "is-active", "host.service").returncode == 0, 0.3)
        if host.run("cmp", "/usr/sbin/lockstepd", "/usr/sbin/lockstepd.good").returncode != 0:
            installation.type(host, "install-release good")
    _align_files(installation)
    for host in installation.members():
        if host.run("systemctl", "is-active", "lockstepd").returncode != 0:
            installation.type(host, "systemctl reset-failed; systemctl enable lockstepd; systemctl start --no-block lockstepd")
    if installation.removed and wait_until(15, lambda: not _absent(installation, installation.members()), 0.5):
        for host in sorted(installation.removed, key=installation.hosts.index):
            membership.replace(installation, host, installation.members()[0])


def _align_files(installation):
    """Copies the newest corosync.conf and keys to nodes that have missed a change, and restarts their daemons."""
    def version(host):
        return int(installation.corosync_conf(host).partition("config_version:")[2].split()[0])

    def files(host):
        return host.run("sh", "-c", "cat /etc/corosync/corosync.conf; md5sum /etc/corosync/*key").stdout

    newest = max(installation.members(), key=version)
    for host in installation.members():
        if host.pid and newest.pid and files(host) != files(newest):
            installation.type(newest, f"tar -C /etc -c corosync | ssh root@{host.name} 'tar -C /etc -x'")
            installation.type(host, "systemctl restart --no-block lockstepd")


def _absent(installation, hosts=None):
    for host in hosts or installation.hosts:
        online = {node.get("name") for node in host.status().iterfind("nodes/node[@online='true']")}
        if missing := [other.name for other in hosts or installation.hosts if other.name not in online]:
            return f"{host.name} does not see {' '.join(missing)} online"
    return None


def _is_busy(installation):
    return installation.hosts[0].run("crm_resource", "--wait", "--timeout", "2s").returncode != 0


def _remove_obstacles(installation):
    if _absent(installation):
        _reunite(installation)
    first = installation.hosts[0]
    installation.type(first, f"lockstep {installation.fencing_setup}")
    installation.type(first, "lockstep cluster upgrade --abort --timeout 20")
    installation.type(first, f'lockstep cib delete --all --xpath "{LEFTOVERS}"')
    installation.type(first, "lockstep node online --all")


def _release(installation):
    _remove_obstacles(installation)
    first = installation.hosts[0]
    has_queue = re.search(f"primitive {processes.QUEUE}", first.run("lockstep", "configure", "show").stdout)
    installation.type(first, "lockstep configure load update -", text=processes.configuration(has_queue, installation.remote))
    installation.type(first, f"lockstep notify add --id client {installation.inbox.url}")
    for host in installation.hosts:
        installation.type(host, f"attrd_updater --name {processes.ATTRIBUTE} --update 100")
    installation.type(first, "lockstep resource cleanup")
    if first.run("lockstep", "configure", "show", "app").returncode != 0:
        for host in installation.hosts:
            installation.type(host, f"echo >{processes.SETTINGS}")
        installation.type(first, f"lockstep {processes.PROTECT}")


def _trouble(installation):
    if problem := installation.truth.missing(len(installation.hosts)) or _absent(installation):
        return problem
    if not installation.address_holders():
        return "the address of app is on no node"
    if installation.remote and installation.hosts[0].status().find("nodes/node[@type='remote'][@online='true']") is None:
        return "the remote node is offline"
    if _is_busy(installation):
        return "the cluster is still busy"
    for host in installation.hosts:
        if host.run("lockstep", "lock", "--wait", "2", "job", "--", "true", limit=10).returncode != 0:
            return f"{host.name} cannot get the lock"
    return installation.truth.missing(len(installation.hosts))
