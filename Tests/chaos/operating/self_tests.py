"""Tests of the checks themselves. Each breaks a guarantee behind the cluster's back, and returns words that the violation must contain."""
import signal
import threading

from harness import wait_until
from harness.lab import SERVICE_ADDRESS
from harness.node import send_signal
from operating import commands, faults, layer, repair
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
    step = Step(installation, 0, threading.Event())
    commands.set_default(step)
    step.type("lockstep configure rsc_defaults --delete note-1")
    repair.repair(installation)
    return "lost: note-1"


def logged_invariant(installation):
    installation.hosts[0].sh("echo 'error: invariant violated at Totem/Ring.swift:1: a test' >/run/lab/n1/log")
    return "invariant violated"


def crashed_daemon(installation):
    for host in installation.hosts:
        send_signal(faults.daemons(host), signal.SIGILL)
    return "the daemon ended"


def no_recovery(installation):
    installation.hosts[0].sh("lockstep configure location nowhere mail rule -inf: defined '#uname'")
    wait_until(60, lambda: "mail" not in installation.truth.active())
    repair.LIMIT = 0
    repair.repair(installation)
    return "mail is on no node"


def run(installation):
    """Returns whether every check has noticed its violation. The tests that leave the cluster damaged come last."""
    def is_noticed():
        installation.has_failed()
        return any(words in violation.text for violation in installation.violations.entries)

    for test in (job_without_lock, interrupted_start, second_address, logged_invariant, lost_change, no_recovery, jammed_watchdog, crashed_daemon):
        words = test(installation)
        if not wait_until(60, is_noticed, 0.3):
            print(f"FAILED   {test.__name__}: no violation contains \"{words}\"")
            return False
        print(f"noticed  {test.__name__}: {next(each.text for each in installation.violations.entries if words in each.text)}", flush=True)
        installation.violations.entries.clear()
    return True
