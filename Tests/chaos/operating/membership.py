"""The commands that remove and add nodes, or declare one down. The operator runs only one of them at a time."""
from harness import wait_until
from operating.steps import FREQUENT, RARE, command


def exclusively(act):
    def run(step):
        if step.installation.membership.acquire(blocking=False):
            try:
                act(step)
            finally:
                step.installation.membership.release()
    return run


def has_node(installation, host, node):
    return f"name: {node.name}\n" in installation.corosync_conf(host)


@command("cluster remove", FREQUENT)
@exclusively
def remove(step):
    installation = step.installation
    with installation.ledger.giving_up(owner=step.target.name):
        result = step.type("lockstep cluster remove NODE --yes")
    # An interrupted command may have removed the node too.
    others = [host for host in installation.members() if host is not step.target]
    if others and (result.returncode == 0 or any(not has_node(installation, host, step.target) for host in others)):
        installation.removed.add(step.target)


@command("node delete", RARE)
def delete(step):
    with step.installation.ledger.giving_up(owner=step.target.name):
        step.type("lockstep node delete NODE")


def replace(installation, host, sponsor):
    """Reinstalls a removed host and lets it join, because discarding only its configuration would take --force."""
    if host.waits_in_firmware:
        return
    invitation = installation.type(sponsor, "lockstep cluster invite --quiet")
    if invitation.returncode != 0:
        return
    installation.timeline.note("operator", f"{host.name} is reinstalled")
    host.reinstall()
    wait_until(20, lambda: host.run("systemctl", "is-active", "host.service").returncode == 0, 0.3)
    # The cluster would refuse the new host under a name that an interrupted attempt has left behind.
    if has_node(installation, sponsor, host):
        installation.type(sponsor, f"lockstep cluster remove {host.name} --yes")
    if installation.type(host, invitation.stdout.strip()).returncode == 0:
        installation.removed.discard(host)


@command("cluster join")
@exclusively
def join(step):
    for host in [host for host in step.installation.hosts if host in step.installation.removed][:1]:
        replace(step.installation, host, step.host)


@command("node clearstate")
@exclusively
def confirm_power_off(step):
    """The confirmation is true: the host is off, and nothing can boot it until the network has been repaired."""
    installation, target = step.installation, step.target
    if target is step.host:
        return
    target.waits_in_firmware = True
    target.power_off()
    step.note(f"{target.name} is powered off for the rest of the round")
    step.wait(step.rng.uniform(0, 8))
    # The documentation says that the changes which only the other node has are lost.
    with installation.ledger.giving_up(missing_from=step.host.run("cibadmin", "--query", limit=10).stdout):
        step.type("lockstep node clearstate NODE")
