"""Less common things that Pacemaker and Corosync clusters in the field rely on. Each was observed with Pacemaker 2.1.5 and Corosync 3.1.7."""
from harness import read_file
from harness.lab import eventually

PLUGIN = """#!/bin/sh
case $1 in
    gethosts) echo $hostlist ;;
    reset | off) echo "$2 of $hostlist" >>/run/lab/fenced ;;
    getconfignames) echo hostlist ;;
    getinfo-xml) echo '<parameters><parameter name="hostlist"><content type="string"/></parameter></parameters>' ;;
    getinfo-*) echo site ;;
esac
"""


def test_pacemakers_own_agents_work_in_a_group_that_is_defined_before_them(pair):
    n1 = pair.hosts[0]
    pair.configure("""
        group observers facts page
        primitive facts ocf:pacemaker:SysInfo params min_disk_free=900000G op monitor interval=5s
        primitive page ocf:pacemaker:ClusterMon params htmlfile=/run/lab/status.html op monitor interval=5s
        location home observers inf: n1""")
    eventually(lambda: "n2" in read_file(f"{pair.shared}/status.html"), "the status page")
    eventually(lambda: 'value="red"' in n1.run("attrd_updater", "-Q", "-n", "#health_disk").stdout, "the disk to be reported as full")
    n1.sh("attrd_updater -Q -n cpu_cores")


def test_nodes_known_only_by_an_alias_fence_with_a_plugin_whose_parameters_are_a_reference(start_lab):
    lab = start_lab(2)
    nodes = "".join(f"node {{\nnodeid: {number}\nring0_addr: n{number}-ring\n}}\n" for number in (1, 2))
    for host in lab.hosts:
        host.write("/etc/hosts", "127.0.0.1 localhost\n10.77.0.1 n1-ring\n10.77.0.2 n2-ring\n")
        host.write("/etc/corosync/corosync.conf", f"totem {{\nversion: 2\ncluster_name: site\n}}\nnodelist {{\n{nodes}}}\n"
                                                  "quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n")
        host.write("/usr/lib/stonith/plugins/external/site", PLUGIN)
        host.sh("chmod +x /usr/lib/stonith/plugins/external/site; systemctl start lockstepd")
    lab.wait_until_online()
    lab.configure("""
        primitive model stonith:external/site params hostlist="n1-ring n2-ring" meta target-role=Stopped
        primitive device stonith:external/site params $id-ref=model""")
    lab.hosts[1].power_off()
    eventually(lambda: "n2-ring of n1-ring n2-ring" in read_file(f"{lab.shared}/fenced"), "the plugin to be called")


def test_forced_start_gets_the_resources_settings_and_returns_while_its_daemon_runs(pair):
    n1 = pair.hosts[0]
    n1.write("/usr/lib/ocf/resource.d/site/daemon", """#!/bin/sh
        [ "$1" = start ] || exit 7
        sleep 600 &
        echo "limits: $OCF_RESKEY_CRM_meta_timeout $OCF_RESKEY_CRM_meta_master_max"
        """)
    n1.sh("chmod +x /usr/lib/ocf/resource.d/site/daemon")
    pair.configure("primitive db ocf:site:daemon op start timeout=40s\nclone dbs db meta promotable=true target-role=Stopped")
    assert "limits: 40000 1" in n1.sh("crm_resource --resource db --force-start")
