"""Thaws the file systems of a run that ended while they were frozen, however it ended.

Processes that wait for a frozen file system cannot be killed, so the guard lives outside the run's namespaces.
"""
import contextlib
import fcntl
import os
import socket

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
GUARD = []


def start_guard():
    """Returns the connection to a new guard, which acts when all copies of it are closed."""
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


def _guard(connection):
    frozen = {}
    while True:
        name, folders, _, _ = socket.recv_fds(connection, 4096, 1)
        if not name:
            break
        if folders:
            frozen[name] = folders[0]
        else:
            os.close(frozen.pop(name))
    for folder in frozen.values():
        with contextlib.suppress(OSError):
            fcntl.ioctl(folder, FITHAW)


def freeze(name, folder):
    """Freezes the file system of an open directory."""
    socket.send_fds(GUARD[0], [name.encode()], [folder])
    fcntl.ioctl(folder, FIFREEZE)


def thaw(name, folder):
    fcntl.ioctl(folder, FITHAW)
    GUARD[0].send(name.encode())
