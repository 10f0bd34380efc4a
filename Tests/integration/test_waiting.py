"""`crm --wait` fails if the command's own resource did not start, and only then."""

# Each of these runs only where its file exists. The first fails to start, and the second dies right after its start.
PICKY = "[Service]\nExecStartPre=/bin/test -e /run/%i\nExecStart=/bin/sleep infinity\n"
DYING = "[Service]\nExecStart=/bin/sh -c 'test -e /run/port && exec sleep infinity'\n"


def refusal(host, command):
    return host.sh(f"crm --wait {command} 2>&1", status=1)


def test_wait_fails_only_if_its_own_resource_did_not_start(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("picky@.service", PICKY)
        host.add_unit("dying.service", DYING)
    text = refusal(n1, "configure primitive broken systemd:picky@broken")
    assert "broken was not started: the start of broken failed on n1 and n2" in text and "crm resource cleanup broken" in text

    # That failure is now old, and unrelated to these commands.
    n1.sh("touch /run/web /run/port; crm --wait resource meta broken set priority 1")
    n1.sh("crm --wait configure load update -", text="primitive web systemd:picky@web\nprimitive app systemd:dying\nlocation l web 9: n1\nlocation m app 9: n1")
    n1.sh("crm --wait resource restart web; crm_resource --wait")

    text = refusal(n1, "resource move web n2")
    assert "web did not move to n2: the start of web failed on n2" in text and "It is running on n1" in text
    assert "failed on n2" in refusal(n1, "resource move app n2")
    n1.sh("crm resource stop app; rm /run/web")
    assert "the start of web failed on n1" in refusal(n1, "resource restart web")

    # A group has not started if only its first member runs.
    n1.sh("crm --wait configure load update -",
          text="primitive first ocf:heartbeat:Dummy\nprimitive last systemd:picky@last\ngroup g first last meta target-role=Stopped")
    assert "last was not started" in refusal(n1, "resource start g")
    assert "last was not started" in refusal(n1, "resource start g")

    n1.sh("crm --wait configure load update -", text="primitive db ocf:pacemaker:Stateful\nclone c db meta promotable=true promoted-max=0")
    assert "c was not promoted" in refusal(n1, "resource promote c")
