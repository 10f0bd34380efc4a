"""An emulated APC rack PDU for Debian's unmodified fence_apc_snmp. Net-SNMP's snmpd speaks the protocol, and passes requests to this process."""
import os
import socket
import subprocess
import tempfile
import threading

from harness import run, write_file

COMMUNITY = "marlinspike"
# From APC's PowerNet MIB. The outlet's number is appended to the last three.
RACK_PDU, OUTLETS = ".1.3.6.1.4.1.318.1.3.4.5", ".1.3.6.1.4.1.318.1.1.12.3"
CONTROL, NAME, STATE = f"{OUTLETS}.3.1.1.4", f"{OUTLETS}.5.1.1.2", f"{OUTLETS}.5.1.1.4"


class PDU:
    """Listens at `address` on a bridge. `outlets` maps numbers of one digit to machines like those of a `BMC`.

    A machine has power while any of its outlets is on, here or on the PDU `partner`. `commands` lists what the PDU was told, as in
    ("off", 3), and `queries` lists the outlets whose state was requested.
    """

    def __init__(self, outlets, address, bridge, partner=None):
        self.address, self.outlets, self.is_on = address, outlets, dict.fromkeys(outlets, True)
        self.commands, self.queries = [], []
        self._all = partner._all if partner else []
        self._all.append(self)
        path = tempfile.mkdtemp(prefix="pdu.", dir=next(iter(outlets.values())).directory)
        run("ip", "address", "replace", f"{address}/24", "dev", bridge)
        write_file(f"{path}/snmpd.conf", f"agentaddress udp:{address}:161\nrwcommunity {COMMUNITY}\nsysObjectID {RACK_PDU}\n"
                                         f"pass_persist {OUTLETS} /usr/bin/socat - UNIX-CONNECT:{path}/socket\n")
        threading.Thread(target=self._serve, args=[socket.create_server(f"{path}/socket", family=socket.AF_UNIX)], daemon=True).start()
        self._process = subprocess.Popen(["snmpd", "-f", "-C", "-c", f"{path}/snmpd.conf", "-I", "-smux", "-Lf", f"{path}/snmpd.log"],
                                         env=os.environ | {"MIBS": "", "SNMP_PERSISTENT_DIR": f"{path}/state"}, stdin=subprocess.DEVNULL)

    def close(self):
        self._process.kill()
        self._process.wait()

    def switch(self, outlet, is_on):
        self.is_on[outlet], machine = is_on, self.outlets[outlet]
        if is_on:
            machine.power_on()
        elif not any(pdu.is_on[number] for pdu in self._all for number in pdu.outlets if pdu.outlets[number] is machine):
            machine.power_off()

    def _serve(self, listener):
        """Speaks the protocol of pass_persist; see snmpd.conf(5)."""
        while True:
            with listener.accept()[0] as connection, connection.makefile() as stream:
                lines = filter(None, map(str.strip, stream))
                for verb in lines:
                    connection.sendall(f"{'PONG' if verb == 'PING' else self._answer(verb, lines)}\n".encode())

    def _answer(self, verb, lines):
        values = {f"{NAME}.{outlet}": f"string\noutlet{outlet}" for outlet in self.outlets}
        values |= {f"{table}.{outlet}": f"integer\n{1 if is_on else 2}" for table in (CONTROL, STATE) for outlet, is_on in self.is_on.items()}
        oid = next(lines)
        if verb == "set":
            is_on = next(lines).split()[1] == "1"
            if oid not in values:
                return "not-writable"
            self.commands.append(("on" if is_on else "off", int(oid[-1])))
            self.switch(int(oid[-1]), is_on)
            return "DONE"
        if verb == "getnext":
            oid = min((other for other in values if other > oid), default=None)
        elif oid.startswith(STATE):
            self.queries.append(int(oid.rpartition(".")[2]))
        return f"{oid}\n{values[oid]}" if oid in values else "NONE"
