"""The guide to failure domains, on four real nodes."""
from harness import guides
from harness.lab import eventually


def test_clone_is_spread_over_racks_and_returns_to_a_repaired_one(start_lab):
    lab = start_lab(4)
    lab.form_cluster()
    n1 = lab.hosts[0]
    lab.configure("property stonith-enabled=false")
    for _, command in guides.commands("docs/how-to/failure-domains.md"):
        n1.sh(f"{command} && crm_resource --wait" if "#" not in command else command)
    assert lab.locations("web") == ["n1", "n3", "n4"]
    assert "rack=a has its share of the instances, on n1" in n1.sh("crm explain web-clone").replace("\n", " ")
    assert "no quorum" in n1.sh("crm check survive rack=", status=1)
    assert "Did you mean" in n1.sh("crm check survive rak=a 2>&1", status=105)

    n1.sh("crm --wait node standby n4")
    eventually(lambda: lab.locations("web") == ["n1", "n2", "n3"], "the instance to leave rack c")
    n1.sh("crm --wait node online n4")
    eventually(lambda: lab.locations("web") == ["n1", "n3", "n4"], "the instance to return to rack c")

    n1.sh("crm node attribute n2 delete rack")
    assert "not set on n2" in " ".join(n1.sh("crm status").split())
