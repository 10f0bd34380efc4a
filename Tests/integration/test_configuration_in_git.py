"""Types the commands of docs/how-to/configuration-in-git.md, on a cluster whose administrators have been busy."""
import json

from harness import guides

GUIDE = "docs/how-to/configuration-in-git.md"


def test_file_is_exported_applied_and_undone_without_touching_operational_state(pair):
    n1, n2 = pair.hosts

    def follow(heading):
        return "".join(n1.sh("cd /run\n" + command.replace("beta", "n2")) for _, command in guides.commands(GUIDE, heading))

    def epoch():
        return n1.sh("cibadmin --query").split(' epoch="')[1].split('"')[0]

    pair.configure("primitive a ocf:heartbeat:Dummy\nprimitive b ocf:heartbeat:Dummy")
    n1.sh("crm --wait resource secret a set fake hidden")
    assert follow("Create the file") == ""
    assert "hidden" not in n1.sh("cat /run/cluster.crm")

    n1.sh("crm resource stop b; crm resource move a n2; crm --wait node standby n1")
    before = n1.sh("crm configure show")
    assert n1.sh("crm configure diff /run/cluster.crm 2>&1") == ""
    follow("Check a change")
    assert n1.sh("runuser -u nobody -- crm verify - </run/cluster.crm 2>&1") == ""

    old = int(epoch())
    output = follow("Preview and apply it")
    assert "This starts report on n2." in output and "Changed:" in output and "Unchanged:" in output
    assert int(epoch()) == old + 1
    assert [pair.locations(name) for name in ("a", "b", "report")] == [["n2"], [], ["n2"]]
    assert set(before.split()) < set(n1.sh("crm configure show").split())

    follow("Go back")
    assert n1.sh("crm configure show") == before
    assert json.loads(follow("Use it in scripts"))["actions"] == [{"action": "start", "resource": "report", "to": "n2"}]

    # Neither a bad file nor one that has lost its resources changes anything.
    old = epoch()
    assert "standard input:2: error" in n1.sh("printf 'primitive a Dummy\\nprimitve b' | crm configure apply - 2>&1", status=78)
    assert "while running" in n1.sh("echo 'primitive b Dummy' | crm configure apply - 2>&1", status=107)
    assert epoch() == old
    n1.sh("echo 'primitive b Dummy' | crm configure apply - --allow-deletion --wait")
    assert pair.locations("a") == [] and n1.sh("crm configure show").count("stonith:") == before.count("stonith:") > 0
    assert pair.fenced() == [] and n2.is_powered
