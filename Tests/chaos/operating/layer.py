"""What the operator's hosts have besides Lockstep: the agent, SSH, a watchdog device, a clock of their own, and releases to upgrade to."""
import os

from harness import HARNESS, REPOSITORY, write_file
from harness.layer import Layer

CLOCK = "/usr/lib/wall_clock.so"
AGENT = "/usr/lib/ocf/resource.d/chaos/Process"
# The name of the remote node, if there is one.
REMOTE = "r1"
SCRIPTS = {
    # The stand-in does not use the network, so this makes it fail in a partition.
    "/usr/local/bin/ssh": """
        host=${*: -2:1}
        name=$(getent hosts "${host#*@}" | awk '{ print $2 }')
        ping -c 1 -W 2 "$name" >/dev/null 2>&1 || exit 255
        exec fake-ssh "root@$name" "${*: -1}"
        """,
    "/usr/local/bin/scp": 'shift $(($# - 2)); ssh "${2%%:*}" "cat >${2#*:}" <"$1"',
    "/usr/local/sbin/prepare-host": """
        ln -s "/run/lab/$HOSTNAME/watchdog" /dev/watchdog
        mount -t tmpfs tmpfs /sys/class
        mkdir -p /sys/class/watchdog/watchdog0
        echo 0 >/sys/class/watchdog/watchdog0/nowayout
        rm -f "/run/lab/ssh.$HOSTNAME"
        """,
    "/usr/local/sbin/install-release": 'install "/usr/sbin/lockstepd.$1" /usr/sbin/lockstepd.new && mv /usr/sbin/lockstepd{.new,}',
    "/usr/sbin/lockstepd.rejects-configuration": "exit 78",
    "/usr/sbin/lockstepd.does-not-start": '[ "$1" = --foreground ] || exec /usr/sbin/lockstepd.good "$@"; exit 70',
}
UNITS = {
    "host.service": """
        [Service]
        ExecStartPre=/usr/local/sbin/prepare-host
        ExecStart=/usr/local/bin/fake-ssh --serve
        """,
    "multi-user.target.d/host.conf": "[Unit]\nWants=host.service",
    "lockstepd.service.d/test.conf": f"""
        [Unit]
        After=host.service
        [Service]
        Environment="LD_PRELOAD=/usr/lib/watchdog-driver.so {CLOCK}" CHAOS_CLOCK=/run/lab/%H/clock
        StandardOutput=file:/run/lab/%H/log
        ExecStopPost=/bin/echo "warning: the daemon ended: ${{EXIT_CODE}} ${{EXIT_STATUS}}"
        """,
}


def build(directory, names):
    """Returns the `Layer` for hosts with the given names, in the order of their addresses."""
    layer = Layer(directory)
    layer.install_lockstep("node", "names", "witness")
    if REMOTE in names:
        layer.install_pacemaker_remote()
    layer.prepare_for_systemd()
    layer.compile(f"{REPOSITORY}/Tests/chaos/programs/wall_clock.c", CLOCK, "-shared", "-fPIC")
    layer.compile(f"{REPOSITORY}/Tests/chaos/programs/process_service.c", AGENT)
    layer.compile(f"{HARNESS}/watchdog-driver.c", "/usr/lib/watchdog-driver.so", "-shared", "-fPIC")
    layer.add(f"{REPOSITORY}/Tests/integration/programs/fake-ssh.py", "/usr/local/bin/fake-ssh")
    os.link(f"{directory}/usr/sbin/lockstepd", f"{directory}/usr/sbin/lockstepd.good")
    for path, text in SCRIPTS.items():
        write_file(directory + path, f"#!/bin/bash -e\n{text}\n")
        os.chmod(directory + path, 0o755)
    for name, text in UNITS.items():
        write_file(f"{directory}/usr/lib/systemd/system/{name}", f"{text}\n")
    write_file(f"{directory}/etc/app.conf", "")
    write_file(f"{directory}/etc/hosts", "127.0.0.1 localhost\n" + "".join(f"10.77.0.{number} {name}\n" for number, name in enumerate(names, 1)))
    return layer
