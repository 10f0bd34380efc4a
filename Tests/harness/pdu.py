"""Emulated PDUs for Debian's unmodified fence_apc_snmp and fence_eaton_snmp. Net-SNMP's snmpd speaks the protocol, and passes requests to this process."""
import collections
import os
import socket
import subprocess
import tempfile
import threading

from harness import run, write_file

COMMUNITY = "marlinspike"
# `name`, `control` and `state` are tables below `outlets`, whose rows begin with `first`. An outlet that is on has the value 1.
Model = collections.namedtuple("Model", "identity outlets name control state first off label")
# From APC's PowerNet MIB, and from the agent for Eaton's managed ePDU.
APC = Model(".1.3.6.1.4.1.318.1.3.4.5", ".1.3.6.1.4.1.318.1.1.12.3", "5.1.1.2", "3.1.1.4", "5.1.1.4", first=1, off=2, label="outlet")
EATON = Model(".1.3.6.1.4.1.534.6.6.6", ".1.3.6.1.4.1.534.6.6.6.1.2.2.1", "1", "3", "3", first=0, off=0, label="")


class PDU:
    """Listens at `address` on a bridge. `outlets` maps numbers of one digit to machines like those of a `BMC`.

    A machine has power while any of its outlets is on, here or on the PDU `partner`. `commands` lists what the PDU was told, as in
    ("off", 3), and `queries` lists the outlets whose state was requested.
    """

    def __init__(self, outlets, address, bridge, partner=None, model=APC):
        self._model = model
        self.address, self.outlets, self.is_on = address, outlets, dict.fromkeys(outlets, True)
        self.commands, self.queries = [], []
        self._all = partner._all if partner else []
        self._all.append(self)
        path = tempfile.mkdtemp(prefix="pdu.", dir=next(iter(outlets.values())).directory)
        run("ip", "address", "replace", f"{address}/24", "dev", bridge)
        write_file(f"{path}/snmpd.conf", f"agentaddress udp:{address}:161\nrwcommunity {COMMUNITY}\nsysObjectID {model.identity}\n"
                                         f"pass_persist {model.outlets} /usr/bin/socat - UNIX-CONNECT:{path}/socket\n")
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
        model = self._model
        rows = {outlet: outlet - 1 + model.first for outlet in self.outlets}
        values = {f"{model.outlets}.{model.name}.{row}": f"string\n{model.label}{row}" for row in rows.values()}
        values |= {f"{model.outlets}.{table}.{rows[outlet]}": f"integer\n{1 if is_on else model.off}"
                   for table in (model.control, model.state) for outlet, is_on in self.is_on.items()}
        oid = next(lines)
        outlet = int(oid.rpartition(".")[2]) + 1 - model.first
        if verb == "set":
            is_on = next(lines).split()[1] == "1"
            if oid not in values:
                return "not-writable"
            self.commands.append(("on" if is_on else "off", outlet))
            self.switch(outlet, is_on)
            return "DONE"
        if verb == "getnext":
            oid = min((other for other in values if other > oid), default=None)
        elif oid.startswith(f"{model.outlets}.{model.state}."):
            self.queries.append(outlet)
        return f"{oid}\n{values[oid]}" if oid in values else "NONE"
