"""A year in the life of a pair with a remote node, without the waiting. Nothing may keep growing. DAYS sets another length.

Each day creates, fails and deletes resources, attributes, secrets and AIS objects under new names, and brings clients on every
socket. Each week, n2 or the remote node leaves and returns. The daemon of n1, the web server and the remote daemon are never restarted.
"""
import os
import statistics

import pytest

from harness import REPOSITORY
from harness.lab import eventually

DAYS = int(os.environ.get("DAYS", 365))
SCRAPE = 'curl -fsk -H "Authorization: Bearer $(cat /var/lib/lockstep/web/metrics-token)" https://localhost:7630/metrics'
DAY = f"""
crm --force --wait configure load update - <<END
primitive near$day ocf:lockstep:Process params command="exec sleep 9999" meta health-check=tcp://localhost:7630 op monitor interval=1s
primitive far$day ocf:pacemaker:Dummy params passwd=secret$day state=/run/far$day op monitor interval=1s
primitive unit$day systemd:app@$day op monitor interval=1s
location near /^(near|unit)/ resource-discovery=exclusive inf: n1
location far /^far/ inf: r1
END
cibsecret stash far$day passwd
kill $(cut -d ' ' -f 1 /run/resource-agents/Process-near$day.pid)
for options in --private ''; do attrd_updater $options -n a$day$options -U 1; attrd_updater -n a$day$options -D; done
lockstep lock lock$day -- lockstep ais put checkpoint$day section "$(seq 2000)"
lockstep ais unlink checkpoint$day
timeout -s KILL 0.1 lockstep lock abandoned$day -- sleep 1 || true
timeout -s KILL 0.1 lockstep events || true
/usr/local/bin/ais-client $day
/usr/local/bin/crm_mon.pacemaker -1; corosync-quorumtool -s; crm status; {SCRAPE}
crm --wait resource stop near$day far$day unit$day
cibsecret delete far$day passwd
crm --wait configure delete near$day far$day unit$day
"""
# The logs are rotated, and the limits of the timeline and the scheduler's inputs are checked at the end.
DISK = "du -sck --apparent-size --exclude=pengine /var/lib/lockstep /var/lib/pacemaker /run/lockstep /run/resource-agents /run/systemd/system"


def measure(n1, r1):
    """Returns each figure with the growth that noise can explain."""
    figures = {"disk (KiB)": (n1, f"{DISK} | tail -n 1", 64), "files": (n1, DISK.replace("k --apparent-size", " --inodes") + " | tail -n 1", 10),
               "scrape (lines)": (n1, f"{SCRAPE} | wc -l", 10), "CIB (bytes)": (n1, "cibadmin -Q | wc -c", 2000),
               "units": (n1, "systemctl list-units --all | wc -l", 5)}
    for name, host, pid in (("daemon", n1, "$(systemctl show -P MainPID lockstepd)"), ("web server", n1, "$(pgrep -u hacluster -f 'web serve$')"),
                            ("scheduler", n1, "$(pgrep -x lockstep-sched)"), ("remote daemon", r1, "$(systemctl show -P MainPID pacemaker_remote)")):
        figures |= {f"{name}: memory (KiB)": (host, f"sed -n s/RssAnon://p /proc/{pid}/status", 1024),
                    f"{name}: descriptors": (host, f"ls /proc/{pid}/fd | wc -l", 4), f"{name}: threads": (host, f"ls /proc/{pid}/task | wc -l", 3)}
    return {name: (int(host.run("sh", "-c", command).stdout.split()[0]), noise) for name, (host, command, noise) in figures.items()}


def growing(samples):
    """Compares the two halves of the samples that follow the first third, in which caches and histories fill up."""
    third = len(samples) // 3
    medians = {name: [statistics.median(sample[name][0] for sample in part) for part in (samples[third:-third], samples[-third:])] for name in samples[0]}
    print(*(f"{name}: {samples[0][name][0]}, then {before:.0f}, then {after:.0f}" for name, (before, after) in medians.items()), sep="\n")
    return [name for name, (before, after) in medians.items() if after - before > samples[0][name][1]]


@pytest.mark.long
def test_steady_growth_is_detected():
    assert growing([{"leak": (week, 4), "cache": (min(week, 15), 4), "noise": (week % 4, 4)} for week in range(52)]) == ["leak"]


@pytest.mark.long
@pytest.mark.timeout(7200)
def test_nothing_grows_in_a_year(start_lab):
    def prepare(layer):
        layer.install_pacemaker_remote()
        layer.add("/usr/sbin/crm_mon", "/usr/local/bin/crm_mon.pacemaker")
        layer.install_lockstep("libraries")
        built = f"{REPOSITORY}/.build/libraries"
        layer.compile(f"{REPOSITORY}/Tests/integration/programs/ais-day.c", "/usr/local/bin/ais-client",
                      f"-I{built}/include", f"-L{built}/lib", "-lSaEvt", "-lSaMsg")

    lab = start_lab(2, outsiders=["r1"], prepare=prepare)
    lab.form_cluster()
    (n1, n2), (r1,) = lab.hosts, lab.outsiders
    r1.sh("systemctl start pacemaker_remote")
    n1.add_unit("app@.service", "[Service]\nExecStart=sleep infinity\n")
    n1.sh("crm web enable")
    lab.configure("""property stonith-enabled=false load-threshold=10000%
                     alert record /bin/true
                     primitive r1 ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=20s
                     location host r1 inf: n1""")
    samples = []
    for day in range(1, DAYS + 1):
        r1.sh(f"systemd-run --collect sh -c 'until rm /run/far{day} 2>/dev/null; do sleep 0.1; done'")
        result = n1.run("sh", "-exc", f"day={day}\n{DAY}", limit=300)
        assert result.returncode == 0, result.stderr
        assert r1.run("/usr/local/bin/crm_mon.pacemaker", "-1").returncode == 0
        if day % 7:
            continue
        host, command = [(n2, "systemctl restart lockstepd"), (n2, "systemctl kill -s KILL --kill-who=main lockstepd; sleep 2"),
                         (n1, "crm resource restart r1")][day // 7 % 3]
        host.sh(command)
        eventually(lambda: len(n1.status().findall("nodes/node[@online='true']")) == 3, "all nodes to be online")
        n1.sh("crm_resource --wait")
        samples.append(measure(n1, r1))
    assert growing(samples) == []
    assert int(n1.sh("ls /var/lib/lockstep/pengine | wc -l")) <= 3 * 501 and int(n1.sh("cat /var/log/lockstep/timeline* | wc -c")) <= 17 << 20
    assert "invariant" not in n1.sh("crm status")
