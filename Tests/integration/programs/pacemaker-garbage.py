"""Speaks to the sockets of Pacemaker's daemons as no library would, while an orderly program keeps working."""
import bz2
import struct
import subprocess

from misbehave import Ring, chance, connect, handshake

SERVICES = ("cib_ro", "cib_rw", "attrd", "crmd", "stonith-ng", "pacemakerd", "lrmd", "pengine")
WORDS = ("cib_command", "cib_op", "cib_query", "cib_modify", "cib_callopt", "4352", "cib_section", "//*", "st_op", "st_query",
         "crm_task", "node-info", "task", "update", "attr_name", "x", "attr_regex", "(((", "cib_calldata", "status", "-1",
         "lrmd_op", "lrmd_calldata", "lrmd_rsc", "pe_calc", "crm_xml")


def frame(text, flags=0x200, version=1, plain=None, packed=0):
    header = struct.pack("<i4xi4xi4xIIIB3x", chance.randrange(1 << 20), 40 + len(text), 0,
                         len(text) if plain is None else plain, packed, flags, version)
    return header + text


def text():
    def element(depth):
        attributes = "".join(f' {name}="{chance.choice(WORDS)}"' for name in chance.sample(WORDS[:3] + WORDS[4:5], 2)
                             if name[0].isalpha())
        name = chance.choice([word for word in WORDS if word[0].isalpha() and word.replace("_", "").isalnum()])
        inner = "".join(element(depth + 1) for _ in range(chance.randrange(3))) if depth < 4 else ""
        return f"<{name}{attributes}>{inner}</{name}>"
    return element(0).encode() + b"\0"


def message():
    kind = chance.randrange(7)
    if kind == 0:
        return chance.randbytes(chance.randrange(200))
    if kind == 1:
        return frame(chance.randbytes(chance.randrange(2000)))
    if kind == 2:
        return frame(bz2.compress(b"<a>" + b" " * (1 << 18) + b"</a>\0"), packed=chance.choice((1, 1 << 31)))
    if kind == 3:
        return frame(b"<a>" * chance.choice((10, 5000)))
    if kind == 4:
        return frame(text(), version=chance.choice((1, 2, 255)), plain=chance.randrange(1 << 32))
    return frame(text(), flags=chance.choice((0, 0x200, 0xFFFFFFFF)))


def is_served():
    answer = subprocess.run(["/usr/sbin/crm_node", "-n"], capture_output=True, timeout=10, text=True)
    if answer.returncode != 0:
        raise RuntimeError(f"crm_node is not answered any more: {answer}")


for round in range(25):
    for service in SERVICES:
        connection, error, paths = handshake(service, 1 << 17)
        if error:
            raise RuntimeError(f"{service}: {error}")
        ring = Ring(paths[0])
        count = chance.randrange(1, 8)
        for _ in range(count):
            ring.put(message())
        try:
            connection.send(b"x" * count)
        except OSError:
            pass
        connection.close()
    if round % 10 == 0:
        is_served()

# One that asks again and again and never reads.
deaf, _, paths = handshake("cib_ro", 1 << 20)
ring = Ring(paths[0])
question = frame(b'<cib_command t="cib" cib_op="cib_query" cib_callid="1" cib_callopt="0"/>\0', flags=0)
for _ in range(2000):
    ring.put(question)
deaf.send(b"x" * 2000)
is_served()
deaf.close()
connect("crmd").close()
is_served()
