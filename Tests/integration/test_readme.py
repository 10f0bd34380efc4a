"""The README's quick start, with an application of the user's own, and the example that it links to."""
import re
import subprocess

from harness import BINARIES, REPOSITORY, guides
from harness.lab import SERVICE_ADDRESS, eventually

UNIT = "[Service]\nRuntimeDirectory=myapp\nExecStartPre=touch /run/myapp/health\nExecStart=/usr/bin/python3 -m http.server -d /run/myapp 8080\n"


def test_quick_start_protects_an_application_against_a_power_loss(pair):
    *setup, protect = [command for _, command in guides.commands("README.md", "Quick start")]
    # The fixture has done the setup, and quick-start.sh types the same commands from the tutorial on a fresh system.
    tutorial = [command.removesuffix(" apache2") for _, command in guides.tutorial_setup("With a fence device")]
    assert [command for command in setup if command not in tutorial] == []
    for host in pair.hosts:
        host.add_unit("myapp.service", UNIT)
    pair.hosts[0].sh(protect.replace("10.0.0.10", SERVICE_ADDRESS))

    active, other = sorted(pair.hosts, key=lambda host: not host.is_active("myapp"))
    active.power_off()
    eventually(lambda: other.run("curl", "-sf", f"http://{SERVICE_ADDRESS}:8080/health").returncode == 0, "the application to answer again")


def test_example_loads_an_xml_cib_and_moves_its_server():
    _, *lines = [command for _, command in guides.commands("examples/web-pair/README.md")]
    script = "\n".join(lines).replace("$PWD/.build/release", BINARIES)
    with open("/tmp/output", "w+", encoding="utf-8") as output:
        subprocess.run(["bash", "-ec", script], cwd=REPOSITORY, stdout=output, check=True)
        output.seek(0)
        assert re.findall(r"Served by (n\d)", output.read()) == ["n1", "n2"]
