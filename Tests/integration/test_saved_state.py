"""Undo, automatic rollback and restore on a cluster that has changed since."""
from harness.lab import eventually


def test_rollback_undo_and_restore_keep_later_changes(pair):
    n1, n2 = pair.hosts
    pair.configure("primitive a ocf:heartbeat:Dummy\nprimitive b ocf:heartbeat:Dummy")

    def configuration():
        return n1.sh("crm configure show")

    # The first rollback keeps a value in the set that its change created. The second conflicts, and says so.
    n1.sh("""crm --confirm-within 10s resource meta a set priority 5; crm resource stop a
             crm --confirm-within 10s resource meta b set priority 6; crm resource meta b set priority 7""")
    eventually(lambda: "priority of b was changed" in " ".join(n1.sh("crm status").split()), "the report of the conflict")
    eventually(lambda: "priority=5" not in configuration(), "the rollback")
    assert "target-role=Stopped" in configuration() and "priority=7" in configuration()
    n1.sh("crm history confirm")
    assert "rolled back" not in " ".join(n1.sh("crm status").split())

    # The daemon writes its own options back, which is not the change to undo.
    before = configuration()
    assert "this disables fencing of n1 and n2" in n1.sh("crm --force configure erase 2>&1")
    eventually(lambda: "dc-version" in configuration(), "the daemon's options")
    n1.sh("crm --wait history undo")
    assert sorted(configuration().split()) == sorted(before.split())

    # Neither an undo nor an old backup brings a removed node back, which would get it fenced.
    n1.sh("crm configure save xml /run/backup.xml; crm --force cluster remove n2")
    assert "n2 is not in the cluster" in n1.sh("crm history undo 2>&1", status=1)
    assert "n2 is not in the cluster" in n1.sh("crm --wait configure load xml replace /run/backup.xml 2>&1")
    assert 'uname="n2"' not in n1.sh("cibadmin --query --scope nodes")
    assert pair.fenced() == [] and n2.is_powered
