"""The two ways to run a guest kernel. Each runs one boot of a machine as a process that exits when the guest resets or powers off."""
import glob
import os
import shutil
import subprocess

from harness import run

MEMORY = "640M"


class UserModeLinux:
    """A kernel that runs as an ordinary process. It works on any host, but starts processes slowly."""
    name, program, packages = "uml", "linux.uml", []
    disks = ["/dev/ubda", "/dev/ubdb", "/dev/ubdc"]

    def install_kernel(self, root):
        for modules in glob.glob("/usr/lib/uml/modules/*"):
            version = os.path.basename(modules)
            shutil.copytree(modules, f"{root}/lib/modules/{version}", symlinks=True)
            run("depmod", "-b", root, version)

    def start(self, machine, **options):
        system, own, shared = machine.disks
        # To reboot, the kernel executes its argv[0], with the tap devices still open and therefore unusable. "true" makes it exit instead.
        words = ["true", f"mem={MEMORY}", f"uml_dir={machine.directory}", f"ubd0={system}", f"ubd1={own}", f"ubd2c={shared}",
                 "root=/dev/ubda", "con=null", "con0=null,fd:1", "ssl=null", "pty.legacy_count=0", *machine.kernel_arguments,
                 # The built-in watchdog has a fixed timeout and would occupy /dev/watchdog.
                 "initcall_blacklist=harddog_miscdev_init"]
        words += [f"vec{link}:transport=tap,ifname={tap},mac={mac}" for link, (tap, mac) in enumerate(machine.interfaces)]
        process = subprocess.Popen(words, executable=self.program, env={**os.environ, "TMPDIR": machine.directory}, **options)
        # Each system call of the guest switches between two host processes, which is several times faster on a single CPU.
        cpus = sorted(os.sched_getaffinity(0))
        os.sched_setaffinity(process.pid, [cpus[machine.number % len(cpus)]])
        return process


class QEMU:
    """Debian's standard kernel in a virtual machine. The accelerator "tcg" is emulation, which is too slow for a cluster on most hosts."""
    program, packages = "qemu-system-x86_64", ["linux-image-amd64"]
    disks = ["/dev/vda", "/dev/vdb", "/dev/vdc"]

    def __init__(self, accelerator):
        self.name, self._root = accelerator, None

    def install_kernel(self, root):
        self._root = root

    def start(self, machine, **options):
        words = [*self._command(), "-kernel", f"{self._root}/vmlinuz", "-initrd", f"{self._root}/initrd.img", "-device", "virtio-rng-pci",
                 "-append", " ".join(["root=/dev/vda", "console=ttyS0", *machine.kernel_arguments])]
        for disk in machine.disks:
            words += ["-drive", f"file={disk},format=raw,if=virtio,file.locking=off"]
        for tap, mac in machine.interfaces:
            words += ["-netdev", f"tap,id={tap},ifname={tap},script=no,downscript=no", "-device", f"virtio-net-pci,netdev={tap},mac={mac},romfile="]
        return subprocess.Popen(words, **options)

    def can_boot(self, root):
        """Returns whether the tree's kernel gets as far as looking for a disk. With nested virtualisation, /dev/kvm does not prove that."""
        words = ["timeout", "60", *self._command(), "-kernel", f"{root}/vmlinuz", "-append", "console=ttyS0 panic=-1"]
        return b"Unable to mount root" in subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True).stdout

    def _command(self):
        return [self.program, "-accel", self.name, "-cpu", "host" if self.name == "kvm" else "Nehalem", "-m", MEMORY,
                "-nodefaults", "-display", "none", "-serial", "stdio", "-no-reboot"]
