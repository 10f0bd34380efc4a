"""What earlier builds have stored opens whole, and what a later release has stored is refused and left alone."""
import os
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest

from harness import REPOSITORY
from harness.lab import eventually
from test_applications import words
from test_protect import add_service

SAMPLES = Path(REPOSITORY, "Tests/samples")
GATE = "/etc/systemd/system/shop.service.d/zz-lockstep-alone-may-start-this.conf"


def settings(cib):
    """Returns every element of a CIB's configuration, except for those that each daemon writes about itself."""
    elements = ElementTree.fromstring(cib).find("configuration").iter()
    return [(element.tag, element.attrib) for element in elements if element.get("name") != "dc-version"]


@pytest.mark.parametrize("commit", sorted(path.name for path in SAMPLES.iterdir() if path.is_dir()))
def test_state_of_an_earlier_build_opens_whole(start_lab, commit):
    lab, sample = start_lab(2), SAMPLES / commit
    n1, n2 = lab.hosts
    state, key = sample / "n1/var/lib/lockstep", os.urandom(128).hex()
    lab.add_bmcs()
    add_service(lab, "shop")
    for path in (path for path in (sample / "n1").rglob("*") if path.is_file()):
        os.makedirs(os.path.dirname(copy := f"/proc/{n1.pid}/root/{path.relative_to(sample / 'n1')}"), exist_ok=True)
        shutil.copyfile(path, copy)
    n2.write("/etc/corosync/corosync.conf", (sample / "n1/etc/corosync/corosync.conf").read_text())
    for host in lab.hosts:
        host.write("/etc/corosync/authkey", key)
        host.sh("chmod 400 /etc/corosync/authkey; systemctl daemon-reload; systemctl start --no-block lockstepd")
    lab.wait_until_online()

    stored = settings((state / "cib/cib.xml").read_text())
    assert [settings(host.sh("cibadmin --query")) for host in lab.hosts] == [stored] * 2
    assert not {"damaged", "invalid", "modified"} & set(n1.sh("journalctl --unit lockstepd").split())
    assert int(n1.sh("cat /var/lib/lockstep/ring/sequence")) > int((state / "ring/sequence").read_text())
    eventually(lambda: n2.run("crm", "resource", "secret", "app", "get", "fake").stdout == "swordfish\n", "n2 to learn the secret")
    assert "maintenance-mode" in n1.sh("crm history changes")
    assert "app" in n1.sh("crm history events --since 2020-01-01")
    assert ":7700/" in n1.run("crm", "web", "status").stdout
    assert "primitive app " in n1.sh("CIB_shadow=plan crm configure show")
    assert "app" in n1.sh(f"crm_simulate --xml-file /var/lib/lockstep/pengine/{next((state / 'pengine').iterdir()).name}")
    if (export := sample / "export.crm").exists():
        n1.write("/run/export.crm", export.read_text())
        n1.sh("crm configure diff /run/export.crm")
        eventually(lambda: all(host.run("grep", "-q", "resource shop.$", GATE).returncode == 0 for host in lab.hosts), "the gates")
        if "data-paths" in export.read_text():
            assert "crm protect shop --data shared --data-path /srv/shop/data" in words(n1, "crm status")


def test_newer_formats_are_refused_and_left_alone(pair):
    n1, n2 = pair.hosts
    refusal = "but Lockstep"
    add_service(pair, "shop")
    n1.sh("crm protect shop --data none; crm configure export /run/export.crm; sed -i '1s/format=2/format=3/' /run/export.crm")
    for command in ("verify", "diff", "apply", "load update"):
        assert refusal in words(n1, f"! crm --force configure {command} /run/export.crm")
    assert refusal in words(n1, "! crm_attribute --name lockstep-format --update 3")

    gate = n2.sh(f"sed -i s/format=1/format=2/ {GATE}; cat {GATE}")
    n1.sh("crm --wait unprotect shop; crm configure primitive other Dummy")
    eventually(lambda: refusal in words(n1, "crm status"), "the warning about the gate")
    assert n2.sh(f"cat {GATE}") == gate

    n2.sh("crm cluster stop")
    digest = "find /var/lib/lockstep /run/lockstep -type f | sort | xargs cat | md5sum"
    option = '<crm_config><cluster_property_set id="f"><nvpair id="v" name="lockstep-format" value="3"/></cluster_property_set>'
    for path, edit in (("/var/lib/lockstep/format", "s/1/2/"), ("/run/lockstep/format", "s/1/2/"),
                       ("/var/lib/lockstep/cib/cib.xml", f"s|<crm_config>|{option}|")):
        before = n2.sh(f"cp -p {path} /run/original; sed -i '{edit}' {path}; {digest}")
        for mode in ("--check", "--foreground"):
            assert refusal in words(n2, f"lockstepd {mode}", status=78)
        assert n2.sh(digest) == before
        n2.sh(f"cp -p /run/original {path}")
    n2.sh("crm cluster start")
    pair.wait_until_online()


def test_database_of_the_first_format_fails_over_and_a_newer_label_keeps_its_data(new_cluster):
    """The unit tests read the samples of that format. This test gives their words to real servers."""
    cluster = new_cluster()
    cluster.set_up()
    label = f"{cluster.data_directory}/lockstep.label"
    assert cluster.write()
    cluster.crm("--wait resource stop db")
    for name in cluster.nodes:
        cluster.sh(name, f"sed -i -E 's/ (copy|copies|position|format)=[0-9a-f,]*//g' {label}; rm -f /var/lib/lockstep/postgresql-*")
    cluster.crm("--wait maintenance on")
    cluster.power_off("n1", "n2")
    for name in cluster.nodes:
        cluster.power_on(name)
        cluster.sh(name, "cd /var/lib/lockstep/cib; sed -i -E 's/ (copies|position)=[0-9a-f,]*//g' cib.xml; rm cib.xml.sig")
    cluster.start_nodes()
    cluster.expect("both nodes", lambda: "Online: [ n1 n2 ]" in cluster.crm("status", check=False).stdout)
    cluster.crm("--wait maintenance off")
    cluster.crm("resource start db")
    cluster.wait_until_replicating()
    cluster.power_off(former := cluster.primary())
    cluster.expect("a commit on the other node", cluster.write)
    assert not cluster.lost()

    cluster.power_on(former)
    contents = f"cat {label}; md5sum {cluster.data_directory}/global/pg_control"
    before = cluster.sh(former, f"echo format=3 holder={former} >{label}; {contents}").stdout
    cluster.start_nodes()
    cluster.expect("the refusal", lambda: "lockstep.label has format 3" in " ".join(cluster.crm("status", check=False).stdout.split()), 0.3)
    cluster.sh(former, "crm_resource --wait")
    assert cluster.sh(former, contents).stdout == before and cluster.write()
