#!/usr/bin/env python3
"""Misbehaves on the AIS socket that is given as the argument, and checks how the daemon responds.

It then prints "holding", and keeps its stalled and excess connections open until it is terminated.
"""
import random
import signal
import socket
import struct
import sys

HEADER = struct.Struct("<IQBBH")
SESSION, MEMBERSHIP, LAST_SERVICE = 0, 1, 7
OK, NO_RESOURCES = 1, 18
generator = random.Random(36)


def frame(service, operation, body=b"", request=1):
    return HEADER.pack(len(body), request, service, 0, operation) + body


def connect():
    connection = socket.socket(socket.AF_UNIX)
    connection.settimeout(30)
    connection.connect(sys.argv[1])
    return connection


def reply_code(connection, request=1):
    while True:
        size, answered, _, _, code = HEADER.unpack(connection.recv(HEADER.size, socket.MSG_WAITALL))
        while size:
            size -= len(connection.recv(size) or sys.exit("the daemon sent an incomplete frame"))
        if answered == request:
            return code


def session(expected=(OK,)):
    connection = connect()
    connection.sendall(frame(SESSION, 1, struct.pack("<HB", 1, 0)))
    code = reply_code(connection)
    assert code in expected, f"the first request returned {code}"
    return connection if code == OK else None


def expect_disconnection(connection, data):
    connection.sendall(data)
    try:
        while connection.recv(4096):
            pass
    except ConnectionResetError:
        pass


expect_disconnection(connect(), b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
expect_disconnection(connect(), frame(MEMBERSHIP, 1))
expect_disconnection(session(), HEADER.pack(0xFFFFFFFF, 1, MEMBERSHIP, 0, 1))
expect_disconnection(session(), frame(200, 1))

# Every operation gets random bodies. Mostly small bytes make some of them pass the first checks.
with session() as garbage:
    for service in range(MEMBERSHIP, LAST_SERVICE + 1):
        for operation in range(26):
            for size in (0, 3, 12, 90):
                garbage.sendall(frame(service, operation, bytes(generator.choices([0, 0, 0, 1, 2, 255], k=size)), request=0))
        garbage.sendall(frame(service, 0xFFFF))
        assert reply_code(garbage) != OK

silent, incomplete, not_reading = connect(), session(), session()
incomplete.sendall(HEADER.pack(1 << 20, 1, MEMBERSHIP, 0, 1) + bytes(1000))
not_reading.sendall(frame(MEMBERSHIP, 2, struct.pack("<BI", 1, 99)) * 4000)

held = []
while connection := session(expected=(OK, NO_RESOURCES)):
    held.append(connection)
    assert len(held) < 500, "one user can take half of all connections"
print("holding", flush=True)
signal.pause()
