"""What `crm protect` does about an application's data, dependencies and addresses, on real systemd."""
import shutil

from harness import HARNESS
from harness.lab import SERVICE_ADDRESS, eventually
from test_applications import holders, wait_for_status, words


def add_service(lab, name, *lines, command="/bin/sleep infinity"):
    for host in lab.hosts:
        host.add_unit(f"{name}.service", "\n".join(["[Install]", "WantedBy=multi-user.target", "[Service]", f"ExecStart={command}", *lines, ""]))


def process(host, unit):
    return host.sh(f"systemctl show --value -p MainPID {unit}")


def active_on(lab, *units):
    return [host.name for unit in units for host in lab.hosts if host.is_active(unit)]


def add_storage(lab, name, directory):
    """Adds a Filesystem resource on n1, whose storage both hosts have."""
    for host in lab.hosts:
        host.sh(f"mkdir -p /run/lab/{name} {directory}")
    lab.configure(f"""primitive {name} Filesystem params device=/run/lab/{name} directory={directory} fstype=none options=bind force_unmount=safe
        location cli-prefer-{name} {name} inf: n1""")
    lab.hosts[0].sh(f"crm resource clear {name}")


def test_data_needs_a_decision(pair):
    n1, n2 = pair.hosts
    n1.sh("crm resource meta fence-n1 set independent-power true; crm resource meta fence-n2 set independent-power true")
    for host in pair.hosts:
        host.sh("mkdir /var/local/work")
    add_service(pair, "notes", "StateDirectory=notes")
    add_service(pair, "ledger", command="/bin/sh -c 'exec sleep infinity 3>>/var/local/entries'")
    add_service(pair, "quiet", "CacheDirectory=quiet", "WorkingDirectory=/var/local/work",
                command="/bin/sh -c 'exec sleep infinity 3>>/var/cache/quiet/a 4>>quiet.log 5>quiet.pid 6</etc/passwd'")
    add_service(pair, "back", "StateDirectory=back")
    add_service(pair, "front", "[Unit]", "Wants=back.service")
    n2.sh("systemctl start notes ledger quiet; mkdir /var/lib/back; echo order >/var/lib/back/orders")
    assert "Keep front on n2 with its data in /var/lib/back" in words(n1, "crm protect front --data local --dry-run")
    assert "front starts back.service" in words(n1, "crm protect front --data disposable --dry-run")
    n1.sh("mkdir /var/lib/back; echo other >/var/lib/back/orders")
    assert "First start it on the node" in words(n1, "crm protect front --data local", status=1)
    configuration = n1.sh("crm configure show")
    for command, text in (("notes", "/var/lib/notes"), ("notes --data shared", "not shared"), ("ledger", "/var/local/entries"),
                          ("quiet --data-path /srv/more", "/srv/more")):
        refusal = words(n1, f"crm --force protect {command}", status=107)
        assert text in refusal and "--data local: it stays on n2" in refusal
    assert n1.sh("crm configure show") == configuration

    shutil.copy(f"{HARNESS}/answer-prompts", pair.shared)
    assert "notes stays on n2 with its data" in words(n1, "/run/lab/answer-prompts cancel:=local '(y/n)=y' -- crm protect notes")
    assert "Copy no data" in words(n1, "crm protect quiet")
    n1.sh("crm protect ledger --data disposable; crm resource restart ledger; crm --wait resource stop quiet; crm --wait resource start quiet")
    assert active_on(pair, "notes", "ledger", "quiet") == ["n2"] * 3
    prediction = words(n1, "crm check survive n2", status=1)
    assert "is down whenever n2 is" in prediction and "ledger is disposable" in prediction

    # A later version keeps a file, and opens it only for a moment.
    n1.sh("crm check survive n1")
    n2.sh("echo order >/var/local/work/orders.json")
    for command in ("true", "crm resource restart quiet"):
        prediction = words(n1, f"{command}; crm check survive n1", status=1)
        assert "/var/local/work/orders.json" in prediction and "all resources survive" not in prediction
    wait_for_status(n1, "quiet keeps data on n2")
    plan = words(n1, "crm protect quiet --data disposable --data-path /srv/more")
    assert "data-policy=disposable" in plan and "data-paths=" in plan
    wait_for_status(n1, "keeps data", is_shown=False)
    n1.sh("crm --wait node standby n2")
    assert active_on(pair, "notes") == [] and active_on(pair, "ledger", "quiet") == ["n1"] * 2


def test_what_an_application_needs_moves_with_it(pair):
    n1, n2 = pair.hosts
    add_storage(pair, "disk", "/var/lib/app")
    add_service(pair, "cache")
    add_service(pair, "app", "StateDirectory=app", "[Unit]", "Requires=cache.service", "After=cache.service")
    add_service(pair, "worker", "[Unit]", "Requires=cache.service")
    n1.sh("systemctl start app; echo order >/var/lib/app/orders")
    before = process(n1, "app"), process(n1, "cache")
    assert "Protect app.service first" in words(n1, "crm protect cache", status=1)
    assert "Add --needs disk" in words(n1, "crm protect app --data disposable", status=1)
    n1.sh("crm protect app --needs disk; crm protect cache; crm protect worker")
    assert (process(n1, "app"), process(n1, "cache")) == before
    for resource, host in (("cache", n2), ("app", n1)):
        n1.sh(f"crm --wait resource move {resource} {host.name}; crm resource clear {resource}")
        assert active_on(pair, "app", "cache", "worker") == [host.name] * 3 and host.sh("cat /var/lib/app/orders") == "order\n"
    assert n1.status().find("failures/failure") is None

    for host in pair.hosts:
        host.sh("printf '#!/bin/sh\\nsleep 999\\n' >/usr/local/bin/job; chmod +x /usr/local/bin/job")
    assert "already running" in words(n1, "systemd-run --service-type=exec job; crm protect --command /usr/local/bin/job", status=1)
    n1.sh("crm protect --command 'sleep 998' --name far; crm protect far --command 'sleep 997'; crm --wait resource move far n2")
    assert "far is on n2" in words(n1, "crm protect --command 'sleep 996' --needs cache --needs far", status=1)

    n1.sh("crm configure delete worker-with-cache; crm check survive || true")
    wait_for_status(n1, "The unit of worker depends on that of cache")
    assert "app needs cache" in words(n1, "crm unprotect cache", status=1)
    assert "would stay stopped" in words(n1, "crm unprotect app", status=107)
    n1.sh("crm --force unprotect app; crm protect worker")
    assert "no longer follows cache" in words(n1, "crm unprotect worker")
    n1.sh("crm unprotect cache")
    assert active_on(pair, "app") == [] and active_on(pair, "worker", "cache") == ["n1"] * 2 and pair.fenced() == []


def test_addresses_are_checked_changed_and_shared(pair):
    n1, n2 = pair.hosts
    for name in ("first", "second"):
        add_service(pair, name)
    add_service(pair, "stack", "Type=oneshot", "RemainAfterExit=yes", command="/bin/true")
    assert "Add a health check" in words(n1, "crm protect stack", status=1)
    n1.sh("systemctl start first second; ip address add 10.77.1.9/24 dev eth1")
    before = process(n1, "first"), process(n1, "second")
    n1.sh(f"crm protect first --address {SERVICE_ADDRESS}")
    configuration = n1.sh("crm configure show")
    assert "group g-first first-vip first" in configuration
    assert "not changed" in words(n2, f"crm protect first.service --address {SERVICE_ADDRESS}")
    assert "Omit the prefix" in words(n1, "crm protect second --address 10.77.1.80/8", status=1)
    for address, text in (("10.77.1.1", "n1's own address"), ("10.77.0.2", "n2's own address"), ("10.77.1.9", "already assigned to n1"),
                          ("10.77.1.100", "another host is using")):
        assert text in words(n1, f"crm protect second --address {address}", status=1)
        assert text in words(n1, f"crm resource param first-vip set ip {address}", status=1)
    assert n1.sh("crm configure show") == configuration

    assert "without restarting it" in words(n1, "crm protect first --check /bin/true")
    n1.sh(f"crm protect second --address {SERVICE_ADDRESS}; crm protect first --address {SERVICE_ADDRESS} --address 10.77.1.51")
    assert (process(n1, "first"), process(n1, "second")) == before
    assert "restarts" in words(n1, f"crm protect first --address {SERVICE_ADDRESS} --address 10.77.1.52")
    n1.sh("crm --wait resource move second n2; crm resource clear second")
    assert [holders(pair, address) for address in (SERVICE_ADDRESS, "10.77.1.51", "10.77.1.52")] == [["n2"], [], ["n2"]]

    before = process(n2, "second")
    n1.sh("crm unprotect first")
    assert process(n2, "second") == before and [holders(pair, address) for address in (SERVICE_ADDRESS, "10.77.1.52")] == [["n2"], []]
    pair.configure("primitive extra ocf:pacemaker:Dummy\ngroup g-second first-vip second extra")
    n1.sh("crm unprotect second")
    eventually(lambda: pair.locations("extra") == holders(pair, SERVICE_ADDRESS) == ["n2"], "what was added by hand to keep running")
    assert active_on(pair, "first", "second") == ["n2"] * 2 and n1.status().find("failures/failure") is None


def test_nothing_of_an_application_is_left_behind(pair):
    n1, n2 = pair.hosts
    add_service(pair, "boss", "KillMode=process", command="/bin/sh -c 'sleep 7001 & (trap \"\" TERM; exec sleep 7002) & exec sleep infinity'")
    n1.sh("crm configure op_defaults timeout=16s; crm protect boss")
    n1.sh("pgrep -fx 'sleep 7002'; crm --wait resource move boss n2")
    n1.sh("pgrep -fx 'sleep 700.'", status=1)
    n1.sh("crm resource meta boss set leftover-processes keep; crm --wait resource move boss n1")
    n2.sh("pgrep -fx 'sleep 7001'")
    n1.sh("crm resource meta boss delete leftover-processes; crm resource refresh boss")
    eventually(lambda: n2.run("pgrep", "-fx", "sleep 700.").returncode == 1 and active_on(pair, "boss") == ["n1"], "a probe to find the leftovers")

    # A command cannot be watched before it is protected.
    for host in pair.hosts:
        host.sh("install -d -o daemon /var/local/jobs")
    n1.sh("install -m 644 -o daemon /etc/hostname /var/local/jobs/queue.1")
    command = "crm protect --name jobs --command '/usr/bin/env -C /var/local/jobs sleep 7003'"
    assert "it stays on n1" in words(n2, f"{command} --user daemon", status=107)
    assert "running on n1" in words(n1, command)
    assert pair.fenced() == []


def test_file_systems_stay_together_when_their_application_takes_over_an_address(pair):
    n1, _ = pair.hosts
    for name in ("first", "second"):
        add_service(pair, name)
    for name in ("spool", "state"):
        add_storage(pair, name, f"/var/local/{name}")
    n1.sh(f"crm protect first --address {SERVICE_ADDRESS}; crm protect second --address {SERVICE_ADDRESS} --needs spool --needs state")
    n1.sh("crm protect first --address 10.77.1.51; crm --wait resource ban state n1")
    assert active_on(pair, "second") == ["n2"]


def test_data_on_shared_storage_must_be_usable_on_every_node(pair):
    n1, n2 = pair.hosts
    for number, host in enumerate(pair.hosts, 4001):
        host.sh(f"useradd --uid {number} queue; install -d -o queue /var/lib/queue /var/lib/queue/db/queue@n1")
    add_service(pair, "queue", "User=queue", command="/bin/sh -c 'exec sleep infinity 3>>/var/lib/queue/entries'")
    n1.sh("systemctl start queue; until [ -e /var/lib/queue/entries ]; do sleep 0.1; done; cp -a /var/lib/queue /run/lab/disk")
    add_storage(pair, "disk", "/var/lib/queue")
    refusal = words(n1, "crm protect queue --needs disk", status=1)
    assert "before its file system was mounted" in refusal and "queue is 4002:4002 on n2" in refusal
    n1.sh("systemctl restart queue")
    n2.sh("usermod --uid 4001 queue; groupmod --gid 4001 queue")
    assert "may start empty on another node" in words(n1, "crm protect queue --needs disk")

    first = process(n1, "queue")
    n1.sh("crm --wait maintenance on queue; crm node standby n1; crm_resource --wait")
    assert (process(n1, "queue"), pair.locations("disk")) == (first, ["n1"])
    n1.sh("crm --wait maintenance off queue; crm node online n1")
    assert active_on(pair, "queue") == ["n2"]

    for host in pair.hosts:
        host.sh("mkdir -p /run/lab/books /var/lib/books; mount --bind /run/lab/books /var/lib/books")
    add_service(pair, "books")
    n1.sh("systemctl start books; crm protect books --data shared")
    n2.sh("umount /var/lib/books")
    assert "books keeps data on n2" in words(n1, "crm check survive", status=1)


def test_aliases_queues_private_directories_links_and_targets(pair):
    n1, n2 = pair.hosts
    add_service(pair, "store", "WorkingDirectory=/var/spool/letters", "[Install]", "Alias=stored.service")
    add_service(pair, "feeder", "[Unit]", "Requires=stored.service")
    for host in pair.hosts:
        host.sh("mkdir /var/spool/letters; systemctl enable store")
    n2.sh("mkdir -p /usr/local/lib/systemd/system; ln -s /lib/systemd/system/former.service /usr/local/lib/systemd/system/stored.service")
    n1.sh("systemctl start feeder")
    assert "/var/spool/letters" in words(n1, "crm protect feeder --data disposable")
    n1.sh("crm protect store --data disposable; crm --wait node standby n1")
    assert active_on(pair, "store", "feeder") == ["n2", "n2"]
    assert n2.sh("systemctl is-enabled store", status=1) == "disabled\n"

    n1.sh("crm node online n1; mkdir -m 750 /etc/private; echo token >/etc/private/store")
    assert "other users there could read it" in words(n1, "! crm protect store --file /etc/private/store --copy-files")
    n1.sh("chgrp adm /etc/private/store; chmod 640 /etc/private/store")
    assert "other users there could read it" in words(n1, "! crm protect store --file /etc/private/store --copy-files")
    n2.sh("mkdir -m 750 /etc/private; setfacl -dm u:nobody:r /etc/private")
    assert "would inherit the ACL" in words(n1, "! crm protect store --file /etc/private/store --copy-files")
    n2.sh("setfacl -k /etc/private")
    n1.sh("crm protect store --file /etc/private/store --copy-files")
    n1.sh("echo key >/etc/store.key; ln -s ../store.key /etc/private/key")
    assert "/etc/store.key does not exist" in words(n1, "! crm protect store --file /etc/private --copy-files")

    add_service(pair, "worker")
    n2.add_unit("all.target", "[Unit]\nWants=worker.service\n")
    n2.sh("systemctl start all.target")
    assert "all.target starts worker" in words(n1, "crm protect worker", status=1)
    n2.sh("systemctl enable worker")
    assert "all.target starts worker" in words(n1, "crm protect worker", status=1)

    n1.sh("crm --force unprotect feeder; crm --force unprotect store")
    n2.sh("systemctl is-active stored; test ! -L /usr/local/lib/systemd/system/stored.service")


def test_unit_whose_alias_cannot_be_moved_is_still_disabled(pair):
    n1, n2 = pair.hosts
    add_service(pair, "store", "[Install]", "Alias=stored.service")
    n2.sh("systemctl enable store; mkdir -p /usr/local/lib/systemd; mount -t tmpfs -o ro none /usr/local/lib/systemd")
    n1.sh("systemctl start store; crm protect store --data disposable")
    assert n2.sh("find /etc/systemd/system -type l -name 'store*'") == "/etc/systemd/system/stored.service\n"


def test_files_that_a_copy_would_spoil_or_a_node_lacks(pair):
    n1, n2 = pair.hosts
    add_service(pair, "app", "EnvironmentFile=-/etc/optional.env", "EnvironmentFile=/etc/app.env", "[Install]", "WantedBy=default.target")
    n1.sh("echo A=1 >/etc/app.env; systemctl enable --now app")
    assert "n2: /etc/app.env does not exist" in words(n1, "crm protect app", status=1)
    n1.sh("crm protect app --file /etc/app.env --copy-files")
    n1.sh("echo A=2 >/etc/app.env")
    for host in pair.hosts:
        host.sh("setfacl -m u:nobody:r /etc/app.env")
        assert "has an ACL" in words(n1, "crm --force resource sync app", status=1)
        host.sh("setfacl -b /etc/app.env")
    assert n2.sh("cat /etc/app.env") == "A=1\n"


def test_unit_in_maintenance_is_not_started_through_another(pair):
    n1, _ = pair.hosts
    add_service(pair, "store")
    add_service(pair, "feeder", "[Unit]", "Requires=store.service")
    add_service(pair, "client", "[Unit]", "PartOf=store.service")
    n1.sh("crm protect store; crm protect feeder; crm protect client")
    n1.sh("crm resource run-unmanaged store sh -c 'systemctl stop store; sleep 15; ! systemctl is-active store'")
    assert active_on(pair, "store", "feeder") == ["n1", "n1"]
    for command in ("maintenance on", "resource unmanage"):
        assert "crm maintenance on feeder" in words(n1, f"! crm {command} store")
    n1.sh("crm maintenance on feeder; crm maintenance on store")
    assert "manage store again" in words(n1, "! crm maintenance off feeder")
    n1.sh("crm maintenance off store; crm maintenance off feeder")


def test_alias_that_only_one_node_has_is_noticed(pair):
    n1, n2 = pair.hosts
    add_service(pair, "store", "[Install]", "Alias=stored.service")
    add_service(pair, "feeder", "[Unit]", "Requires=stored.service")
    n1.sh("systemctl enable --now store")
    assert "multi-user.target" not in words(n1, "! crm protect stored")
    n1.sh("crm protect store")
    assert "n2: feeder.service requires stored.service" in words(n1, "! crm protect feeder")
    n2.sh("systemctl enable store; crm protect store; crm protect feeder; crm --wait node standby n1; ! systemctl is-enabled store")
    assert active_on(pair, "store", "feeder") == ["n2", "n2"]


def test_nodes_are_checked_again_after_the_question(pair):
    def answer_after(command):
        return words(n1, f""": >/run/screen; (until grep -q Continue /run/screen; do sleep 0.2; done; {command} >&2; echo y) |
            script -qfc 'crm protect app' /run/screen""")

    n1, _ = pair.hosts
    add_service(pair, "app")
    assert "since it was checked" in answer_after("systemctl start app")
    before = process(n1, "app")
    assert "which is in standby" in answer_after("crm --wait node standby n1")
    n1.sh("crm --wait node online n1")
    assert "app is protected" in answer_after("systemctl enable app")
    assert process(n1, "app") == before and n1.sh("! systemctl is-enabled app") == "disabled\n"
