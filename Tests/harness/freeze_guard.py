"""Thaws file systems that are still frozen when a sandbox ends, even if it was killed.

Processes that are blocked on a frozen file system cannot be killed, so the guard process runs outside the sandbox.
"""
import contextlib
import fcntl
import os
import socket

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
GUARD = []


def start():
    """Starts a guard and returns a socket to it. The guard acts once every copy of the socket is closed."""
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
