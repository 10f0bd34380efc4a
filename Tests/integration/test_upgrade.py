"""Follows docs/how-to/upgrade.md on a pair with a protected application and PostgreSQL, while a client commits."""
import contextlib
import itertools
import os
import shutil
import subprocess
import tempfile
import threading

import pytest

from harness import BINARIES, REPOSITORY, guides, postgresql, releases
from harness.lab import SERVICE_ADDRESS, eventually
from test_postgresql_guide import client, wait_until_replicating
from test_protect import active_on, process

GUIDE = "docs/how-to/upgrade.md"
pytestmark = pytest.mark.slow


@pytest.fixture
def start_pair(request):
    """A function that returns a pair with the build of a commit, on whose hosts `install-this-build` stands for the new package."""
    if missing := [name for name in (*postgresql.NEEDED, "ipmi_sim") if not shutil.which(name) and not os.path.exists(name)]:
        pytest.skip(f"{missing[0]} is not installed; run: tools/packages test")

    def start(commit=None):
        if not (build := releases.earlier_build(commit)):
            pytest.skip("this clone lacks the earlier build; run: git fetch --unshallow")
        lab = releases.pair_on(build, tempfile.mkdtemp(prefix="lab."))
        request.addfinalizer(lambda: lab.save_journals(request.node.log_directory))
        releases.offer_this_build(lab)
        return lab

    return start


def follow(lab, heading):
    """A user would answer the questions that these options skip."""
    for names, command in guides.commands(GUIDE, heading):
        for old, new in (("apt-get install -y ./lockstep_*.deb", "install-this-build"), ("cluster upgrade", "cluster upgrade --yes"),
                         ("crm cluster stop", "crm --force cluster stop")):
            command = command.replace(old, new)
        for name in names:
            lab.hosts[name == "beta"].sh(command)


@contextlib.contextmanager
def committing(lab):
    """Inserts rows meanwhile, and yields the numbers of those that have failed. Afterwards, the database must have all others."""
    acknowledged, failed, is_over = [], [], threading.Event()

    def run():
        for number in itertools.takewhile(lambda _: not is_over.wait(0.1), itertools.count(1)):
            (acknowledged if client(lab, f"insert into rows values ({number}) returning 1") else failed).append(number)

    (thread := threading.Thread(target=run, daemon=True)).start()
    try:
        eventually(lambda: acknowledged, "the first commit")
        yield failed
    finally:
        is_over.set()
        thread.join()
    assert set(acknowledged) <= set(map(int, client(lab, "table rows").split()))


def services(lab):
    """Returns the process IDs of the application and of the database's servers."""
    return [process(lab.hosts[1], "shop"), *(host.sh(f"head -n 1 {releases.DATA}/postmaster.pid") for host in lab.hosts)]


def running_releases(lab):
    return [host.sh("/proc/$(cat /run/lockstep/lockstepd.lock)/exe --version").split()[-1] for host in lab.hosts]


def this_release(lab):
    return subprocess.check_output([f"{lab.shared}/this-build/usr/sbin/lockstepd", "--version"], text=True).split()[-1]


def require_working_failover(lab):
    """The primary loses power. The application is moved first, so that both have to be recovered."""
    n1, n2 = lab.hosts
    wait_until_replicating(lab)
    eventually(lambda: "AssertPathExists" in n1.run("systemctl", "cat", "shop").stdout, "the gate")
    assert n1.run("systemctl", "start", "shop").returncode != 0
    n1.sh("crm --wait resource move shop n1; crm --wait resource clear shop")
    assert active_on(lab, "shop") == ["n1"]
    n1.waits_in_firmware = True
    n1.power_off()
    eventually(lambda: client(lab, "select pg_is_in_recovery()") == "f" and n2.is_active("shop"), "the failover", seconds=120)


def test_pair_is_upgraded_from_the_previous_release_node_by_node(start_pair):
    lab = start_pair()
    n1, n2 = lab.hosts
    releases.add_application(lab, "--data none")
    releases.add_database(lab, SERVICE_ADDRESS)
    before = services(lab)
    with committing(lab) as failed:
        n1.sh("crm cluster upgrade n2 --yes --run install-this-build")
        assert running_releases(lab)[0] != this_release(lab) == running_releases(lab)[1]
        assert (services(lab), failed) == (before, [])

        # Each release must be able to replace the record that the other has written.
        for target in ("n2", "n1"):
            wait_until_replicating(lab)
            eventually(lambda node=target: n1.run("crm", "--force", "postgresql", "switchover", "db", node).returncode == 0, f"a switchover to {target}")
        wait_until_replicating(lab)
        eventually(lambda: client(lab, "select 1"), "the address")
        before = services(lab)
        follow(lab, "Upgrading Lockstep")
        assert running_releases(lab) == [this_release(lab)] * 2
        assert (services(lab), lab.fenced()) == (before, [])
        require_working_failover(lab)


@pytest.mark.long
@pytest.mark.parametrize("mode", ["synchronous", "asynchronous"])
def test_pair_with_the_first_formats_is_upgraded_with_all_daemons_stopped(start_pair, mode):
    lab = start_pair("8e4405f8")
    n1, n2 = lab.hosts
    releases.add_application(lab)
    releases.add_database(lab, SERVICE_ADDRESS, f"mode={mode}")
    before = services(lab)
    with committing(lab) as failed:
        # Both the old command and the new one stop before any daemon has.
        assert "older than release 1.1.0" in " ".join(n2.sh("crm cluster upgrade --yes --run install-this-build 2>&1", status=1).split())
        n2.sh("crm cluster upgrade --abort")
        assert "crm cluster stop --all" in " ".join(n1.sh("crm cluster upgrade --dry-run 2>&1", status=1).split())
        eventually(lambda: n1.sh("readlink /proc/$(pgrep -f '__postgresql [k]eeper')/exe || true") == "/usr/bin/lockstep\n", "the new agent to take over")

        follow(lab, "Upgrading from an older release")
        n1.sh("crm_resource --wait")
        assert running_releases(lab) == [this_release(lab)] * 2
        assert (services(lab), lab.fenced(), failed) == (before, [], [])
        require_working_failover(lab)


@pytest.mark.long
def test_pair_of_the_first_release_is_upgraded_with_all_daemons_stopped(start_pair):
    lab = start_pair("b667c719")
    n1, n2 = lab.hosts
    for host in lab.hosts:
        host.add_unit("shop.service", "[Service]\nExecStart=/bin/sleep infinity\n")
    lab.configure("primitive shop systemd:shop op monitor interval=10s\nlocation home shop 10: n2")
    before = process(n2, "shop")
    assert "older than release 1.1.0" in " ".join(n1.sh("install-this-build; crm cluster upgrade --dry-run 2>&1", status=1).split())
    follow(lab, "Upgrading from an older release")
    n1.sh("crm_resource --wait")
    assert running_releases(lab) == [this_release(lab)] * 2
    assert (process(n2, "shop"), active_on(lab, "shop"), lab.fenced()) == (before, ["n2"], [])


@pytest.mark.offline
def test_programs_stay_callable_while_they_are_installed_again():
    root = tempfile.mkdtemp()

    def install():
        return subprocess.Popen([f"{REPOSITORY}/packaging/install", "node"], env=os.environ | {"DESTDIR": root, "LOCKSTEP_BIN": BINARIES})

    assert install().wait() == 0
    installation = install()
    while installation.poll() is None:
        subprocess.run([f"{root}/usr/local/bin/lockstep", "--version"], stdout=subprocess.DEVNULL, check=True)
    assert installation.returncode == 0


@pytest.mark.offline
def test_program_that_was_replaced_while_it_runs_finds_the_installed_ones():
    """PostgreSQL's agent starts its keeper by that path."""
    directory = tempfile.mkdtemp()
    for name in ("lockstep", "lockstep-witness"):
        shutil.copy(f"{BINARIES}/{name}", directory)
    with open(f"{directory}/lockstep", "rb") as former:
        os.rename(shutil.copy(former.name, f"{directory}/new"), former.name)
        subprocess.run(["lockstep", "witness", "--help"], executable=f"/proc/self/fd/{former.fileno()}", pass_fds=[former.fileno()], check=True)
