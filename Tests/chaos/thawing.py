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
