"""Earlier builds of Lockstep on the hosts of a `Lab`, for the tests of upgrades and stored formats."""
import os
import subprocess

from harness import REPOSITORY, SKIPPED, run
from harness.lab import Lab, eventually
from harness.layer import Layer
from harness.postgresql import VERSION

DATA = f"/var/lib/postgresql/{VERSION}/main"
# Like dpkg, it renames each complete file into place.
INSTALL_THIS_BUILD = """#!/bin/sh -e
cd /usr/share/this-build/
find usr/bin usr/sbin usr/lib lib -type f | while read -r file; do
    mkdir -p "/${file%/*}"; cp -p "$file" "/$file.new"
    # A monitor of release 1.1.0 fails if its program is replaced while it runs.
    while [ "$file" = usr/bin/lockstep ] && ! cmp -s "$file" "/$file" && pgrep -f '__postgresql [m]onitor' >/dev/null; do sleep 0.05; done
    mv "/$file.new" "/$file"
done
systemctl daemon-reload
"""
SSH = """#!/bin/bash
host=${*: -2:1}; exec fake-ssh "root@n${host: -1}" "${*: -1}"
"""
SSH_UNIT = "[Service]\nExecStart=/usr/local/bin/fake-ssh --serve\nKillMode=process\n"


def earlier_build(commit=None):
    """Returns the directory of a commit's build, by default the previous release's, or None if this clone lacks that commit."""
    result = subprocess.run([f"{REPOSITORY}/tools/previous-release", *filter(None, [commit])], stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode == SKIPPED:
        return None
    result.check_returncode()
    return result.stdout.strip()


def install(build, layer, *parts):
    """Installs an earlier build with its own script."""
    run(f"{build}/packaging/install", *parts, env=os.environ | {"DESTDIR": layer.path, "PREFIX": "/usr", "LOCKSTEP_BIN": build})


def pair_on(build, directory):
    """Returns a `Lab` of two hosts that form a fenced cluster with an earlier build, and can log in to each other."""
    layer = Layer(f"{directory}/layer")
    install(build, layer, "node", "names")
    layer.add(f"{REPOSITORY}/Tests/integration/programs/fake-ssh.py", "/usr/local/bin/fake-ssh")
    layer.prepare_for_systemd()
    lab = Lab(directory, layer, 2)
    for host in lab.hosts:
        host.sh("install /dev/stdin /usr/local/bin/ssh", text=SSH)
        host.add_unit("fake-ssh.service", SSH_UNIT)
        host.sh("systemctl start fake-ssh")
    lab.form_cluster()
    lab.set_up_fencing()
    return lab


def offer_this_build(lab):
    """Gives each host the command `install-this-build`."""
    staged = Layer(f"{lab.shared}/this-build")
    staged.install_lockstep("node", "names")
    for host in lab.hosts:
        host.sh("ln -s /run/lab/this-build /usr/share/; install /dev/stdin /usr/local/bin/install-this-build", text=INSTALL_THIS_BUILD)


def add_application(lab, *options):
    """Protects the unit `shop`, which runs on n2."""
    for host in lab.hosts:
        host.add_unit("shop.service", "[Install]\nWantedBy=multi-user.target\n[Service]\nExecStart=/bin/sleep infinity\n")
    lab.hosts[1].sh(f"systemctl start shop; crm --force protect shop {' '.join(options)}")


def add_database(lab, address, *parameters, variable=None):
    """Sets up the database `db` from one on n1, in which the user `shop` has the table `rows`.

    `variable` is a NAME=VALUE that the server gets from its unit.
    """
    unit = f"postgresql@{VERSION}-main"
    for host in lab.hosts:
        host.sh(f"""rm -rf /etc/postgresql/* /var/lib/postgresql/*; pg_createcluster -p 5432 -o 'listen_addresses=*' {VERSION} main -- --no-sync
                    echo host shop shop 10.77.1.0/24 trust >>/etc/postgresql/{VERSION}/main/pg_hba.conf""")
    first = lab.hosts[0]
    if variable:
        first.add_unit(f"{unit}.service.d/site.conf", f"""[Service]\nEnvironment={variable}\nUser=postgres\nExecStart=
            ExecStart=/usr/lib/postgresql/{VERSION}/bin/pg_ctl start -D {DATA} -o "-c config_file=/etc/postgresql/{VERSION}/main/postgresql.conf"\n""")
    first.sh(f"systemctl start {unit}; cd /; runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1",
             "create user shop; create database shop owner shop;\n\\connect shop\nset role shop; create table rows (number int primary key)")
    first.sh(f"crm --force script run postgresql id=db virtual-ip:ip={address} {' '.join(parameters)}")
    eventually(lambda: "standbys=n2" in first.run("cibadmin", "--query", "--scope", "crm_config").stdout, "the standby to enter the record")
