"""socket-holder.py USER bind|hold SOCKET...: as that user, binds each name or holds 300 silent connections to it.

A name without a slash is an abstract one, padded as libqb does. Prints its process id when it is ready, and ends after a minute.
"""

import os
import socket
import sys
import time

user, mode, names = int(sys.argv[1]), sys.argv[2], sys.argv[3:]
os.setgroups([])
os.setgid(user)
os.setuid(user)
held = []
for name in names:
    address = name if "/" in name else ("\0" + name).ljust(108, "\0")
    for _ in range(1 if mode == "bind" else 300):
        held.append(socket.socket(socket.AF_UNIX))
        (held[-1].bind if mode == "bind" else held[-1].connect)(address)
print(os.getpid(), flush=True)
time.sleep(60)
