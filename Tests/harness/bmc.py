"""An emulated BMC for Debian's unmodified fence_ipmilan. OpenIPMI's ipmi_sim speaks the protocol, and passes power commands to this process."""
import contextlib
import socket
import subprocess
import threading

from harness import run, write_file

USER, PASSWORD = "admin", "swordfish"
# The fence_ipmilan parameters that every such BMC needs, besides its address. ipmi_sim lacks ipmitool's default cipher suite.
PARAMETERS = f"username={USER} password={PASSWORD} lanplus=1 cipher=3"


class BMC:
    """Listens at `address` on a bridge, and controls a machine that has `name`, `directory`, `is_powered`, `power_on()` and `power_off()`.

    `commands` lists the power commands that it has received, "off" or "on", and `on_command` is called with each. A real BMC acknowledges
    "off" before the power is gone; set `off_delay` to the seconds in between.
    """

    def __init__(self, machine, address, bridge, on_command=lambda command: None):
        self.address, self.commands, self.off_delay = address, [], 0
        self._machine, self.on_command, path = machine, on_command, f"{machine.directory}/bmc"
        run("ip", "address", "add", f"{address}/24", "dev", bridge)
        write_file(f"{path}/control", f'echo "$*" | socat -t 60 - UNIX-CONNECT:{path}/socket\n')
        write_file(f"{path}/lan.conf", "\n".join([
            f'name "{machine.name}"', "set_working_mc 0x20", "startlan 1", f"addr {address} 623", "priv_limit admin",
            *(f"allowed_auths_{level} md5" for level in ("callback", "user", "operator", "admin")), f"guid {socket.inet_aton(address).hex():0>32}",
            "endlan", f'chassis_control "sh {path}/control"', f'user 2 true "{USER}" "{PASSWORD}" admin 30 md5', ""]))
        write_file(f"{path}/commands", "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n")
        threading.Thread(target=self._serve, args=[socket.create_server(f"{path}/socket", family=socket.AF_UNIX)], daemon=True).start()
        subprocess.Popen(["ipmi_sim", "-n", "-p", "-c", "lan.conf", "-f", "commands", "-s", "."], cwd=path, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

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
            with listener.accept()[0] as connection:
                request = connection.recv(100).decode().strip()
                if request == "get power":
                    connection.send(b"power:%d\n" % self._machine.is_powered)
                elif command := {"set power 0": "off", "set power 1": "on"}.get(request):
                    self.commands.append(command)
                    self.on_command(command)
                    self._switch(command)

    def _switch(self, command):
        if command == "on":
            self._machine.power_on()
        elif self.off_delay:
            threading.Timer(self.off_delay, self._machine.power_off).start()
        else:
            self._machine.power_off()
