"""A machine's BMC. OpenIPMI's ipmi_sim speaks the protocol, and passes power commands to this process."""
import socket
import subprocess
import threading

from checks import note
from harness import run, write_file
from machine import MANAGEMENT

USER, PASSWORD = "admin", "swordfish"


class BMC:
    def __init__(self, machine, network):
        self.address = f"10.0.9.{100 + machine.number}"
        self._machine, path = machine, f"{machine.directory}/bmc"
        run("ip", "address", "add", f"{self.address}/24", "dev", network.bridge(MANAGEMENT))
        write_file(f"{path}/control", f'echo "$*" | socat -t 60 - UNIX-CONNECT:{path}/socket\n')
        write_file(f"{path}/lan.conf", "\n".join([
            f'name "{machine.name}"', "set_working_mc 0x20", "startlan 1", f"addr {self.address} 623", "priv_limit admin",
            *(f"allowed_auths_{level} md5" for level in ("callback", "user", "operator", "admin")), f"guid {machine.number:032}", "endlan",
            f'chassis_control "sh {path}/control"', f'user 2 true "{USER}" "{PASSWORD}" admin 30 md5', ""]))
        write_file(f"{path}/commands", "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n")
        threading.Thread(target=self._serve, args=[socket.create_server(f"{path}/socket", family=socket.AF_UNIX)], daemon=True).start()
        subprocess.Popen(["ipmi_sim", "-n", "-p", "-c", "lan.conf", "-f", "commands", "-s", "."], cwd=path, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)

    def _serve(self, listener):
        while True:
            with listener.accept()[0] as connection:
                request = connection.recv(100).decode().strip()
                if request == "get power":
                    connection.send(b"power:%d\n" % self._machine.is_powered)
                    continue
                note(f"  BMC of {self._machine.name}: {request}")
                if request == "set power 0":
                    self._machine.power_off()
                elif request == "set power 1":
                    self._machine.power_on()
