"""Tests of the checks themselves. Each breaks a guarantee behind the cluster's back, and returns a pattern that the violation must match."""
import re
import signal
import time

from harness import final_check, wait_until
from harness.lab import SERVICE_ADDRESS
from harness.node import send_signal
from operating import commands, drills, faults, layer, processes, repair
from operating.steps import Step


def interrupted_start(installation):
    """The agent is killed, but its child goes on."""
    for host in installation.hosts[:2]:
        host.run("sh", "-c", f"OCF_RESOURCE_INSTANCE=extra OCF_RESKEY_duration=60000 {layer.AGENT} start >/dev/null 2>&1 & sleep 1; kill -9 $!")
    return "extra starts on"


def jammed_watchdog(installation):
    installation.are_watchdogs_jammed = True
    host = next(host for host in installation.hosts if "address" in installation.truth.active_on(host.name))
    send_signal(faults.daemons(host), signal.SIGSTOP)
    return "address starts on"


def job_without_lock(installation):
    for host in installation.hosts[:2]:
        host.start(layer.AGENT, "--job", "job", "5000")
    return "job starts on"


def second_address(installation):
    host = next(host for host in installation.hosts if host not in installation.address_holders())
    host.run("sh", "-c", f"ip address add {SERVICE_ADDRESS}/32 dev lo; sleep 1; ip address delete {SERVICE_ADDRESS}/32 dev lo")
    return "the address of app is on"


def lost_change(installation):
    step = Step(installation, 0)
    commands.set_default(step)
    step.type("lockstep configure rsc_defaults --delete note-1")
    repair.repair(installation)
    return "lost: note-1"


def logged_invariant(installation):
    final_check.expect("a test")
    installation.hosts[0].sh("echo 'error: invariant violated at Totem/Ring.swift:1: a test' >/run/lab/n1/log")
    return "invariant violated"


def crashed_daemon(installation):
    final_check.expect("ILL")
    for host in installation.hosts:
        send_signal(faults.daemons(host), signal.SIGILL)
    return "the daemon ended"


def no_recovery(installation):
    installation.hosts[0].sh("lockstep configure location nowhere mail rule -inf: defined '#uname'")
    wait_until(60, lambda: "mail" not in installation.truth.active())
    repair.LIMIT = 0
    repair.start_resources(installation)
    return "mail is on no node"


def _by_hand(installation, name, *actions, pause=0, duration=None):
    """Calls the agent where the service is running."""
    duration = duration or processes.DURATIONS.get(name, 100)
    host = next(host for host in installation.hosts if name in installation.truth.active_on(host.name))
    for action in actions:
        host.run("sh", "-c", f"OCF_RESOURCE_INSTANCE={name} OCF_RESKEY_duration={duration} {layer.AGENT} {action}")
        time.sleep(pause * (action == "stop"))


def _unwatched(installation, is_on=True):
    installation.hosts[0].run("lockstep", "--wait", "maintenance", "on" if is_on else "off")


def untrue_status(installation):
    _unwatched(installation)
    _by_hand(installation, "mail", "stop")
    _by_hand(installation, "web", "stop", "start", duration=1000)
    installation.hosts[0].run("sh", "-c", f"OCF_RESOURCE_INSTANCE=stranger {layer.AGENT} start")
    repair.check_reports(installation, patience=0)
    for name in ("stranger", "web"):
        _by_hand(installation, name, "stop")
    return "mail does not run, although.*stranger runs on n1 and the status does not.*the status shows mail.*web runs on n. with duration=1000"


def _drill(installation, act, survivors=lambda services: services):
    def kind(step, client, _):
        act()
        return drills.Drill("a test", survivors(client.services))

    drills.perform(Step(installation, 0), kind, limit=10)


def unreported_outage(installation):
    _unwatched(installation)
    _drill(installation, lambda: _by_hand(installation, "web", "stop", "start"))
    return "the history of n1 omits that web was down.*the notification omits that web was down"


def understated_outage(installation):
    """The cluster sees only the second of two outages."""
    def act():
        _by_hand(installation, "address", "stop", "start", pause=10)
        _unwatched(installation, is_on=False)
        installation.hosts[0].run("lockstep", "resource", "restart", "address")

    _unwatched(installation)
    _drill(installation, act)
    return "the history of n1 says that address was down for .* but the client saw"


def wrong_prediction(installation):
    _unwatched(installation)
    _drill(installation, lambda: _by_hand(installation, "web", "stop"), lambda services: services - {"mail"})
    return "mail runs, although its loss was predicted; web does not run, although it should survive"


def run(installation):
    """Returns whether every check has noticed its violation. The tests that leave the cluster damaged come last."""
    def is_noticed():
        installation.has_failed()
        return next((each.text for each in installation.violations.entries if re.search(words, each.text)), None)

    reports = (untrue_status, unreported_outage, understated_outage, wrong_prediction)
    for test in (*reports, job_without_lock, second_address, logged_invariant, lost_change, no_recovery, interrupted_start, jammed_watchdog, crashed_daemon):
        words = test(installation)
        if not wait_until(60, is_noticed, 0.3):
            print(f"FAILED   {test.__name__}: no violation matches \"{words}\": {[each.text for each in installation.violations.entries]}")
            return False
        print(f"noticed  {test.__name__}: {is_noticed()}", flush=True)
        installation.violations.entries.clear()
        if test in reports:
            repair.start_resources(installation)
    return True
