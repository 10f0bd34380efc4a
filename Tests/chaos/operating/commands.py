"""The commands that the operator types. Any of them may be refused. `exclusions.py` lists the others."""
import functools
import re

from operating import processes
from operating.steps import DURATIONS, FREQUENT, RARE, USUAL, command

RELEASE = "--run 'install-release {good|good|does-not-start|does-not-start|rejects-configuration|missing}'"
OPTIONS = ("{no-quorum-policy=stop|no-quorum-policy=ignore|no-quorum-policy=freeze|no-quorum-policy=demote|no-quorum-policy=suicide|"
           "maintenance-mode=true|maintenance-mode=false|stop-all-resources=true|stop-all-resources=false|stonith-action=off|stonith-action=reboot|"
           "shutdown-lock=true|shutdown-lock=false|priority-fencing-delay=3s|priority-fencing-delay=0|batch-limit=1|batch-limit=0|"
           "cluster-delay=5s|cluster-delay=60s}")
# The commands that need no bookkeeping, as NAME: (WEIGHT, ARGUMENTS, …). `Step.fill` explains the notation.
# An arrow leads to the command that ends the first one's effect, which the operator usually types a while later.
PLAIN = {
    "cluster start": (USUAL, "{|NODE|--all}"),
    "cluster stop": (FREQUENT, "NODE -> cluster start NODE", "NODE -> cluster start NODE", "{|--all} -> cluster start --all"),
    "cluster restart": (USUAL, "{|NODE|--all}"),
    "cluster upgrade": (FREQUENT, f"--yes --timeout 12 {{||--drain|--drain --reboot}} {RELEASE} -> cluster upgrade {{--abort|--resume}} --timeout 12",
                        "{--yes|--abort|--resume} --timeout 12"),
    "cluster run": (USUAL, "'install-release good' {|NODE}"),
    "cluster enable": (RARE, "{NODE|--all} {|--now}"),
    "cluster disable": (RARE, "NODE {|--now} -> cluster enable NODE --now"),
    "cluster key": (RARE, "--new"),
    "cluster rename": (RARE, "{red|green|blue}"),
    # Nothing listens there, so the messages about incidents queue up and are retried during the faults.
    "notify add": (USUAL, "--id hook http://127.0.0.1:9/"),
    "notify remove": (RARE, "hook"),
    "stop-node": (FREQUENT, "-> cluster start --all"),
    "corosync set": (RARE, "totem.token {3000|4000|5000} -> corosync reload"),
    "corosync push": (RARE, ""),
    "corosync pull": (RARE, "NODE"),
    "corosync reload": (RARE, ""),
    "corosync link": (RARE, "add n1=10.77.1.1 n2=10.77.1.2 {|n3=10.77.1.3} -> corosync link remove 1"),
    "maintenance on": (FREQUENT, "-> maintenance off", "RESOURCE -> maintenance off RESOURCE"),
    "maintenance off": (USUAL, "{||RESOURCE}"),
    "node standby": (USUAL, "ANYWHERE {reboot|forever} -> node online ANYWHERE"),
    "node online": (USUAL, "{NODE|--all}"),
    "node maintenance": (FREQUENT, "ANYWHERE -> node ready ANYWHERE"),
    "node ready": (USUAL, "NODE"),
    "node fence": (USUAL, "ANYWHERE {||off}"),
    "node status-attr": (USUAL, f"NODE set {processes.ATTRIBUTE} {{10|100|1000}}"),
    "fencing test": (RARE, "", "--for-real NODE --yes --return 20"),
    # Without --yes, this is refused if no other fencing remains.
    "fencing remove": (RARE, "witness"),
    "resource start": (USUAL, "RESOURCE"),
    "resource stop": (USUAL, "RESOURCE -> resource start RESOURCE"),
    "resource restart": (USUAL, "RESOURCE"),
    "resource reload": (RARE, "PRIMITIVE"),
    "resource run-unmanaged": (USUAL, "RESOURCE {true|false|sleep 3}"),
    "resource promote": (RARE, "dbs"),
    "resource demote": (RARE, "dbs"),
    "resource move": (USUAL, "RESOURCE {ANYWHERE|ANYWHERE PT10S|} -> resource clear RESOURCE"),
    "resource ban": (USUAL, "RESOURCE NODE {|PT10S} -> resource clear RESOURCE"),
    "resource clear": (USUAL, "RESOURCE"),
    "resource cleanup": (USUAL, "{|RESOURCE|RESOURCE NODE}"),
    "resource refresh": (USUAL, "{|RESOURCE|RESOURCE NODE}"),
    "resource manage": (USUAL, "RESOURCE"),
    "resource maintenance": (FREQUENT, "RESOURCE on -> resource maintenance RESOURCE off"),
    "resource failcount": (RARE, "PRIMITIVE {set NODE 5 monitor 10|delete NODE}"),
    "resource param": (USUAL, "PRIMITIVE set duration {200|3000|6000|30000}"),
    "configure location": (RARE, "extra-RESOURCE-NODE RESOURCE {50|-inf}: NODE"),
    "configure colocation": (RARE, "extra-colocation {inf|-inf|50}: mail {site|store|dbs:Promoted}"),
    "configure order": (RARE, "extra-order {store|dbs:promote} {mail:start|site:start}"),
    "configure set": (RARE, "PRIMITIVE.duration {200|3000}"),
    "cib bump": (RARE, ""),
    "history confirm": (RARE, ""),
    "crm_resource": (RARE, "--resource RESOURCE {--move --node NODE|--clear|--refresh|--cleanup}"),
    "crm_standby": (RARE, "--node NODE --update {on|off}"),
    "attrd_updater": (RARE, f"--node NODE --name {processes.ATTRIBUTE} {{--update 500|--delete}}"),
    "stonith_admin": (RARE, "{--reboot|--fence} NODE --timeout 15"),
    "corosync-cfgtool": (RARE, "{-R|-H}"),
}
# The commands that set a note (see ledger.py), as NAME: (OWNER, ARGUMENTS).
NOTES = {
    "resource meta": ("RESOURCE", "OWNER set NOTE 1"),
    "resource utilization": ("PRIMITIVE", "OWNER set NOTE 0"),
    "node attribute": ("NODE", "OWNER set NOTE 1"),
    "node utilization": ("NODE", "OWNER set NOTE 1"),
    "configure op_defaults": ("", "NOTE=1"),
    "crm_attribute": ("", "--name NOTE --update 1"),
    "cibadmin": ("", """--create --scope crm_config --xml-text '<cluster_property_set id="NOTE"/>'"""),
    "cib create": ("", """--scope crm_config --xml-text '<cluster_property_set id="NOTE"/>'"""),
}
# Undoing or restoring these settings could turn fencing off.
FENCING_SETTINGS = re.compile(r"stonith-enabled|watchdog|stonith:|fence_")


def type_plain(step, name, variants):
    arguments, _, opposite = step.rng.choice(variants).partition("->")
    step.type(f"lockstep {name} {arguments}")
    if opposite and step.rng.random() < 0.9 and not step.wait(step.rng.choice(DURATIONS)):
        step.choose_host()
        step.type(f"lockstep {opposite}")


def set_note(step, owner, template):
    ledger, owner = step.installation.ledger, step.fill(owner)
    note = ledger.begin(owner)
    ledger.end(note, step.host.name, step.type(template.replace("OWNER", owner).replace("NOTE", note)))


def _register_tables():
    for name, (weight, *variants) in PLAIN.items():
        command(name, weight)(functools.partial(type_plain, name=name, variants=variants))
    for name, (owner, arguments) in NOTES.items():
        command(name)(functools.partial(set_note, owner=owner, template=f"lockstep {name} {arguments}"))


_register_tables()


@command("configure property", FREQUENT)
def set_option(step):
    set_note(step, "", f"lockstep configure property {OPTIONS} NOTE=1")


@command("configure rsc_defaults")
def set_default(step):
    set_note(step, "", "lockstep configure rsc_defaults {|resource-stickiness=0|resource-stickiness=200|priority=1} NOTE=1")


@command("--confirm-within")
def change_provisionally(step):
    change = step.rng.choice(["maintenance on", "node standby NODE", "resource {stop|unmanage} RESOURCE", f"configure property {OPTIONS}"])
    step.type(f"lockstep --confirm-within {{2s|6s}} {change}")


@command("lock", FREQUENT)
def run_jobs(step):
    """As cron would, this starts the same job on every node."""
    job = step.fill("lockstep lock --wait 20 job -- /usr/lib/ocf/resource.d/chaos/Process --job job {1000|5000|15000}")
    for host in step.installation.members():
        step.installation.type(host, f"systemd-run --quiet --collect {job}")


@command("resource unmanage", FREQUENT)
def work_by_hand(step):
    """Half of the time, the operator then stops the service, and leaves it to the cluster to start it again."""
    step.type("lockstep resource unmanage RESOURCE")
    name = step.fill("RESOURCE").replace("site", "web").replace("dbs", "db.promoted")
    for host in step.installation.nodes if step.rng.random() < 0.5 and name != "app" else []:
        step.installation.type(host, f"fuser --silent --kill /run/{name}.pid || true")
    if not step.wait(step.rng.choice(DURATIONS)):
        step.choose_host()
        step.type("lockstep resource manage RESOURCE")


@command("fencing setup")
def set_up_fencing(step):
    step.type(f"lockstep {step.installation.fencing_setup}")


@command("configure delete", RARE)
def delete_resource(step):
    with step.installation.ledger.giving_up(owner=(name := step.fill("{mail|store}"))):
        step.type(f"lockstep configure delete {name}")


@command("configure primitive")
def create_resource(step):
    step.type(f"lockstep configure {processes.primitive(step.fill('{mail|store}'))}")


@command("unprotect")
def unprotect(step):
    with step.installation.ledger.giving_up(owner="app"):
        step.type("lockstep unprotect app")
    if not step.wait(step.rng.choice(DURATIONS)):
        step.choose_host()
        protect(step)


@command("protect", RARE)
def protect(step):
    step.type(f"lockstep {processes.PROTECT}")


@command("resource sync")
def edit_and_copy_file(step):
    """Without --force, the command copies only after a question on a terminal."""
    step.type(f"echo {step.rng.random()} >{processes.SETTINGS}; script -qec 'lockstep resource sync app {{|--from NODE}}' /dev/null", text="y\n")


@command("history undo")
def undo(step):
    """Only the notes that the history lists for the change may disappear."""
    changes = re.split(r"(?m)^(?=\d)", step.host.run("lockstep", "history", "changes", limit=10).stdout)[1:]
    change = step.rng.choice(changes[-8:] or [""])
    if change and not FENCING_SETTINGS.search(change):
        with step.installation.ledger.giving_up(named_in=change):
            step.type(f"lockstep history undo {change.split()[0]}")


@command("configure save")
def back_up(step):
    backup = step.type("lockstep configure save xml /tmp/backup.xml").returncode == 0 and step.host.run("cat", "/tmp/backup.xml").stdout
    if backup and re.search("fence_ipmilan|stonith-watchdog-timeout", backup):
        step.installation.backups.append(backup)


def restore(step, template):
    """Only the notes that the backup lacks may disappear."""
    if backup := step.rng.choice(step.installation.backups[-3:] or [""]):
        with step.installation.ledger.giving_up(missing_from=backup):
            step.type(template, text=backup)


@command("configure load", RARE)
def restore_directly(step):
    restore(step, "lockstep configure load xml replace -")


@command("configure apply", FREQUENT)
def rename(step):
    """Gives a service another name, as the guide to Git does. Only the notes that were set after the export may disappear."""
    file = f"/tmp/{step.rng.randrange(10 ** 6)}.crm"
    if step.type(f"lockstep configure export {file}").returncode == 0:
        with step.installation.ledger.giving_up(missing_from=step.host.run("cat", file).stdout):
            step.type(f"sed -Ei 's/{processes.QUEUE}/queue{step.rng.randrange(10 ** 6)}/g' {file}; lockstep configure apply --allow-deletion {file}")


@command("cib commit", RARE)
def restore_through_shadow(step):
    name = f"restore{step.rng.randrange(10 ** 6)}"
    script = f"cib new {name}\\nconfigure load xml replace /tmp/{name}\\nconfigure commit\\n"
    restore(step, f"cat >/tmp/{name}; printf '{script}' | lockstep; lockstep cib commit {name}")
