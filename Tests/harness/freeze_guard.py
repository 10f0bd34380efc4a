"""Thaws file systems that are still frozen when a sandbox ends, even if it was killed.

Processes that are blocked on a frozen file system cannot be killed, so the guard process runs outside the sandbox.
"""
import contextlib
import fcntl
import os
import socket

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
GUARD = []
# Holds the descriptor of the socket to an outer sandbox's guard.
VARIABLE = "LOCKSTEP_FREEZE_GUARD"


def start():
    """Starts a guard and returns a socket to it. The guard acts once every copy of the socket is closed."""
    if VARIABLE in os.environ:
        # A new guard would be inside the outer sandbox, and die with it.
        GUARD.append(socket.socket(fileno=os.dup(int(os.environ[VARIABLE]))))
        return GUARD[-1]
    ours, its = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    if os.fork() == 0:
        try:
            ours.close()
            os.setsid()
            _guard(its)
        finally:
            os._exit(0)
    its.close()
    GUARD.append(ours)
    return ours


def for_child():
    """Returns the options of `subprocess` that let a program which creates its own sandbox use our guard."""
    return {"pass_fds": [GUARD[-1].fileno()], "env": os.environ | {VARIABLE: str(GUARD[-1].fileno())}} if GUARD else {}


def _guard(connection):
    frozen = {}
    while True:
        name, directories, _, _ = socket.recv_fds(connection, 4096, 1)
        if not name:
            break
        if directories:
            frozen[name] = directories[0]
        else:
            os.close(frozen.pop(name))
    for directory in frozen.values():
        with contextlib.suppress(OSError):
            fcntl.ioctl(directory, FITHAW)


def freeze(name, directory):
    """Freezes the file system of an open directory."""
    socket.send_fds(GUARD[0], [name.encode()], [directory])
    fcntl.ioctl(directory, FIFREEZE)


def thaw(name, directory):
    fcntl.ioctl(directory, FITHAW)
    GUARD[0].send(name.encode())
