"""The scenario of web.sh in Chromium. What shall happen to the cluster meanwhile is printed: `kill n1`, `start n1`."""

import re
import sys

from harness.browser import Browser, Keys


def say(*words):
    print(*words, flush=True)


def node(name):
    return page.text(f"[data-node={name}]")


def events():
    return page.driver.execute_script("return [...document.querySelectorAll('#event-list li')].map((line) => line.textContent)")


with Browser(*sys.argv[1:3]) as page:
    page.log_in("reader", "wrong")
    page.until("a refusal", lambda: "Incorrect user name or password" in page.text("#refusal"))
    page.picture("login")
    page.find("#login [name=user]").clear()
    page.find("#login [name=password]").clear()
    page.find("#login [name=user]").click()
    page.log_in("reader")
    page.wait_until_idle()
    assert "shop" in node("n1") and "mail" in node("n2"), page.text()
    page.picture("well")

    say("kill n1")
    page.until("the service on n2", lambda: "shop" in node("n2"))
    page.picture("moved")
    page.until("the start to complete", lambda: "busy" not in page.find("[data-node=n2] [data-key='shop n2']").get_attribute("class"))
    started = r"action finished: operation shop_start_0.* node n2"
    page.until("the event", lambda: any(re.search(started, line) for line in events()))
    page.until("word of the death", lambda: "n1 is offline" in page.text("#verdict"))
    page.until("the interruption", lambda: "shop was down for" in page.text("#past") and "n1 was lost" in page.text("#past"))
    page.until("an arrow from the fencing", lambda: "after fence" in page.find("#plan svg").get_attribute("aria-label"))
    page.picture("after")

    # Why: by keyboard, and without buttons that would fail.
    page.press("^shop", "[data-node=n2]", lambda button: button.send_keys(Keys.ENTER))
    page.until("the reason", lambda: "n1" in page.text("#dialog-body table"))
    page.shows("#dialog-body", "Definition")
    page.picture("explained")
    assert not page.count("#choices button"), "a reader sees: " + page.text("#choices")
    page.type(Keys.ESCAPE)
    page.until("the dialog to close", lambda: not page.find("#dialog").is_displayed())

    # The operator brings it back; the node prefers to have it, so it is sent away first.
    page.press("Log out")
    page.log_in("operator")
    say("start n1")
    page.until("n1 again", lambda: "online" in node("n1") and "shop" in node("n1"))
    for target, origin in (("n2", "n1"), ("n1", "n2")):
        page.wait_until_idle()
        page.press("^shop", f"[data-node={origin}]")
        page.press(f"^Move to {target}$", "#choices")
        page.until("the preview", lambda: f"moves shop from {origin} to {target}" in page.text("#preview"))
        page.picture(f"preview-{target}")
        assert "shop" in node(origin), "it moved before the user confirmed"
        page.press(f"^Move to {target}$", "#preview")
        page.until("the move", lambda: "shop" in node(target) and "shop" not in node(origin))
        page.picture(f"moving-{target}")
    # A node is emptied, after a look at what that does, and filled again.
    for action, expected in (("Put in standby", "moves shop from n1 to n2"), ("Take out of standby", "moves shop from n2 to n1")):
        page.wait_until_idle()
        page.press("^n1$", "[data-node=n1]")
        page.press(action, "#choices")
        page.until("the preview", lambda: expected in page.text("#preview"))
        page.picture(f"preview-{action.split()[0]}")
        page.find("#preview .main").click()
        target = expected.split()[-1]
        page.until("the move", lambda: "shop" in node(target))
    say("told a reader watched, an operator moved the service there and back")

    # Dark, then a phone.
    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": "dark"}]})
    page.picture("dark")
    page.press("^shop", "[data-node=n1]")
    page.shows("#choices", "Move")
    page.check_layout("dark-dialog")
