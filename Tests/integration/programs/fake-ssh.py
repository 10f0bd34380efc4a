#!/usr/bin/python3 -S
"""Stands in for ssh and sshd on container nodes, through sockets in their shared directory.

    ssh --serve                        run the commands that are sent to this host
    ssh [OPTION...] root@HOST COMMAND  run a command on HOST; as with ssh, the exit status is 255 if HOST cannot be reached
"""
import socket
import subprocess
import sys
import threading


def serve(client):
    with client:
        command, descriptors, *_ = socket.recv_fds(client, 65536, 2)
        with open(descriptors[0]) as stdin, open(descriptors[1], "w") as stdout:
            client.send(bytes([subprocess.call(["bash", "-c", command], stdin=stdin, stdout=stdout) % 256]))


with socket.socket(socket.AF_UNIX) as connection:
    if sys.argv[1] == "--serve":
        connection.bind(f"/run/lab/ssh.{socket.gethostname()}")
        connection.listen()
        while True:
            threading.Thread(target=serve, args=[connection.accept()[0]]).start()
    if connection.connect_ex("/run/lab/ssh." + sys.argv[-2].removeprefix("root@")):
        sys.exit(255)
    socket.send_fds(connection, [sys.argv[-1].encode()], [0, 1])
    sys.exit((connection.recv(1) or [255])[0])
