"""The pair that runs the services, on Lockstep or on Corosync and Pacemaker, with its clients and the backend."""
import os
import signal
import socket
import struct
from concurrent.futures import ThreadPoolExecutor

from harness import read_file, write_file
from harness.lab import Lab
from harness.layer import Layer
from harness.sandbox import inside_network
from week import debs, services

# The seconds between two requests of a client. An outage counts from the first failed request, so this adds noise but no bias.
REQUEST_INTERVAL = 0.2
# Processes that the harness starts in a host would be outside its control groups. Those of a login session are inside.
LOGIN = "{ mkdir -p /sys/fs/cgroup/login && echo $$ >/sys/fs/cgroup/login/cgroup.procs; } 2>/dev/null"
NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP_REQUEST, TCP_LISTEN = 4, 20, 0x301, 10


class Pair:
    """Two hosts that have the services installed. With `binaries`, they also have that build of Lockstep; otherwise, Debian's Pacemaker."""

    def __init__(self, directory, binaries, packages):
        layer = Layer(f"{directory}/layer")
        if binaries:
            layer.install_lockstep("node", "names", binaries=binaries)
        layer.prepare_for_systemd(keeps_pacemaker=not binaries)
        services.add_files(layer)
        for name, path in packages.items():
            layer.add(path, f"{debs.DIRECTORY}/{name}.deb")
        self.lab = Lab(directory, layer, 2)
        self.hosts, self.clients, self._backend = self.lab.hosts, {}, None
        for host in self.hosts:
            host.write("/etc/network/interfaces", "".join(
                f"iface eth{link} inet static\n    address {address}/24\n" for link, address in enumerate(self.lab.network.addresses[host.name])))

    def set_up_lockstep(self, chosen, statements=""):
        """Sets the cluster up as the tutorial does, and returns what Pacemaker needs to run the same configuration."""
        self._prepare_services()
        self.lab.form_cluster()
        self.lab.set_up_fencing()
        # The hosts see the load of the whole machine, which must not make either stack slow down on purpose.
        self.hosts[0].sh("crm --force configure load update -",
                         text=f"property load-threshold=10000%\n{statements}\n" + "".join(service.configuration for service in chosen))
        for command in filter(None, (service.protect for service in chosen)):
            self.hosts[0].sh(command)
        return self.lab.export_setup()

    def set_up_pacemaker(self, configuration):
        self._prepare_services()
        self.lab.form_pacemaker_cluster(configuration)

    def _prepare_services(self):
        first, second = self.hosts
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda host, script: host.sh(script), [first, first, second], [services.CREATE_DATABASES, *[services.DISABLE_UNITS] * 2]))
        second.sh(services.COPY_DATABASES)
        self.start_backend()

    def start_clients(self, chosen):
        self.clients = {service: self.lab.start_client(service.port, service.address, protocol=service.protocol, interval=REQUEST_INTERVAL)
                        for service in chosen}

    def start_backend(self):
        self._backend = self.lab.client_node.spawn(["socat", f"TCP-LISTEN:{services.BACKEND_PORT},fork,reuseaddr", "PIPE"], os.devnull)

    def stop_backend(self):
        os.killpg(self._backend.pid, signal.SIGKILL)
        self._backend.wait()

    def save_logs(self, directory):
        self.lab.save_journals(directory)
        for host in self.hosts:
            write_file(f"{directory}/{host.name}.cib.xml", host.run("cibadmin", "--query").stdout)
            logs = host.run("sh", "-c", "tail -n 1000 /var/log/postgresql/*.log /var/log/mysql*/error.log /var/log/nginx*/error.log")
            write_file(f"{directory}/{host.name}.servers.log", logs.stdout)

    def other(self, host):
        return self.hosts[host is self.hosts[0]]

    def are_both_online(self):
        return all(len(host.status().findall("nodes/node[@online='true']")) == 2 for host in self.hosts)


def run_as_administrator(host, command):
    """The command is not among the shell's arguments, where agents that search for their server's processes would find it."""
    return host.run("sh", "-c", f'exec 2>&1; {LOGIN}; eval "$(cat)"', text=command, limit=300, environment={"DEBIAN_FRONTEND": "noninteractive"})


def _listening_ports(host):
    """Asks the kernel as ss does. Reading /proc/net/tcp would walk the whole machine's table of connections, which takes milliseconds."""
    try:
        with inside_network(f"/proc/{host.pid}/ns/net"):
            channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG)
    except OSError:  # The host is powered off.
        return set()
    with channel:
        channel.send(struct.pack("=IHH8xBB2xI48x", 72, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP_REQUEST, socket.AF_INET, socket.IPPROTO_TCP, 1 << TCP_LISTEN))
        ports, reply = set(), b""
        while True:
            reply = reply or channel.recv(1 << 16)
            length, kind = struct.unpack_from("=IH", reply)
            if kind != SOCK_DIAG_BY_FAMILY:
                return ports
            ports.add(int.from_bytes(reply[20:22], "big"))
            reply = reply[length:]


class Snapshot:
    """What a host's kernel says is running. The cluster is not asked."""

    def __init__(self, host):
        self._root = f"/proc/{host.pid}/root"
        self._ports = _listening_ports(host)
        self._routes = read_file(f"/proc/{host.pid}/net/fib_trie")

    def listens(self, service):
        """This is also true of workers that have lost their main process."""
        return service.port in self._ports

    def has_address(self, service):
        return f"-- {service.address}\n" in self._routes

    def main_process(self, service):
        """Returns the ID that the host has for the process, or None."""
        pid = read_file(self._root + service.pid_file).partition("\n")[0].strip()
        return pid if pid and read_file(f"{self._root}/proc/{pid}/cmdline") else None
