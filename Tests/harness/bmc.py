"""An emulated BMC for Debian's unmodified fence_ipmilan. OpenIPMI's ipmi_sim speaks the protocol, and passes power commands to this process."""
import contextlib
import re
import socket
import subprocess
import tempfile
import threading
import time

from harness import run, write_file

USER, PASSWORD = "admin", "swordfish"
# The fence_ipmilan parameters that every such BMC needs, besides its address. ipmi_sim lacks ipmitool's default cipher suite.
PARAMETERS = f"username={USER} password={PASSWORD} lanplus=1 cipher=3"


class BMC:
    """Listens at `address` on a bridge, and controls a machine that has `name`, `directory`, `is_powered`, `power_on()` and `power_off()`.

    `commands` lists the power commands that it has received, "off" or "on", and `on_command` is called with each. A real BMC acknowledges
    "off" before the power is gone; set `off_delay` to the seconds in between. `queries` counts the requests for the power status, and each
    answer takes `answer_delay` seconds. Without `can_power_on`, the machine stays off, as it does after a hardware fault.
    """

    def __init__(self, machine, address, bridge, on_command=lambda command: None, port=623):
        self.address, self.commands, self.off_delay = address, [], 0
        self.port, self.queries, self.answer_delay, self.can_power_on = port, 0, 0, True
        self._machine, self.on_command, path = machine, on_command, tempfile.mkdtemp(prefix="bmc.", dir=machine.directory)
        run("ip", "address", "replace", f"{address}/24", "dev", bridge)
        write_file(f"{path}/control", f'echo "$*" | socat -t 60 - UNIX-CONNECT:{path}/socket\n')
        write_file(f"{path}/lan.conf", "\n".join([
            f'name "{machine.name}"', "set_working_mc 0x20", "startlan 1", f"addr {address} {port}", "priv_limit admin",
            *(f"allowed_auths_{level} md5" for level in ("callback", "user", "operator", "admin")), f"guid {socket.inet_aton(address).hex():0>32}",
            "endlan", f'chassis_control "sh {path}/control"', f'user 2 true "{USER}" "{PASSWORD}" admin 30 md5', ""]))
        write_file(f"{path}/commands", "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n")
        threading.Thread(target=self._serve, args=[socket.create_server(f"{path}/socket", family=socket.AF_UNIX)], daemon=True).start()
        self._process = subprocess.Popen(["ipmi_sim", "-n", "-p", "-c", "lan.conf", "-f", "commands", "-s", "."], cwd=path,
                                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

    def close(self):
        self._process.kill()
        self._process.wait()

    def open_sessions(self):
        """Returns the number of sessions besides the one that asks. A real BMC has room for only a few."""
        words = f"ipmitool -I lanplus -C 3 -H {self.address} -p {self.port} -U {USER} -P {PASSWORD} session info active".split()
        return int(re.search(r"active sessions *: (\d+)", subprocess.check_output(words, text=True))[1]) - 1

    @contextlib.contextmanager
    def unreachable(self):
        """Drops the BMC's replies for the duration of a `with` block."""
        run("ip", "rule", "add", "from", self.address, "blackhole")
        try:
            yield
        finally:
            run("ip", "rule", "delete", "from", self.address, "blackhole")

    def _serve(self, listener):
        while True:
            with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
                request = connection.recv(100).decode().strip()
                if request == "get power":
                    self.queries += 1
                    time.sleep(self.answer_delay)
                    connection.send(b"power:%d\n" % self._machine.is_powered)
                elif command := {"set power 0": "off", "set power 1": "on"}.get(request):
                    self.commands.append(command)
                    self.on_command(command)
                    self._switch(command)

    def _switch(self, command):
        if command == "on":
            if self.can_power_on:
                self._machine.power_on()
        elif self.off_delay:
            threading.Timer(self.off_delay, self._machine.power_off).start()
        else:
            self._machine.power_off()
