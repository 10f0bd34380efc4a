"""The scenario of web.sh in Chromium. What shall happen to the cluster meanwhile is printed: `kill n1`, `start n1`, `serve n1`."""

import re
import subprocess
import sys

from harness.browser import Browser, Keys


def say(*words):
    print(*words, flush=True)


def node(name):
    return page.text(f"[data-node={name}]")


def events():
    return page.driver.execute_script("return [...document.querySelectorAll('#event-list li')].map((line) => line.textContent)")


def crm(*words):
    return subprocess.check_output(["lockstep", *words], text=True)


def act(name, place, action, effect):
    """Selects an action in the dialog of a node or resource, checks the preview, and confirms it."""
    page.wait_until_idle()
    page.press(f"^{name}", place)
    page.press(f"^{action}$", "#choices")
    page.shows("#preview", effect)
    page.picture(f"preview-{action.replace(' ', '-')}")
    page.press(f"^{action}$", "#preview")
    page.until("the dialog to close", lambda: not page.text("#dialog"))


def check_actions():
    for name, action in (("shop", "Restart"), ("n1$", "Restart its resources")):
        stops = crm("history", "events", "shop").count("shop_stop_0")
        act(name, "[data-node=n1]", action, "stops shop on n1")
        page.shows("#toast", "Restarted shop")
        assert crm("history", "events", "shop").count("shop_stop_0") > stops and "n1" in crm("resource", "locate", "shop")
    for name, state in (("shop", "unmanaged"), ("n1$", "maintenance")):
        act(name, "[data-node=n1]", "Begin maintenance", "maintenance=")
        page.shows("[data-node=n1]", state)
        act(name, "[data-node=n1]", "End maintenance", "maintenance=")
        page.until("the end of the maintenance", lambda: state not in node("n1"))
    page.press("^n1$", "[data-node=n1]")
    page.press("Show log", "#choices")
    page.shows("#dialog pre", "node-lost", "shop_start_0")
    page.check_layout("node-log")
    page.type(Keys.ESCAPE)
    # The operator may not change mail.
    page.press("^mail", "[data-node=n2]")
    page.shows("#dialog", "Definition")
    assert not re.search("Restart|maintenance", page.text("#choices")), page.text("#choices")
    page.type(Keys.ESCAPE)
    assert page.request("do", {"action": "restart", "objects": ["shop", "mail"]})[0] == 403


def check_outage():
    assert not page.text("#down")
    crm("resource", "param", "mail", "set", "state", "/missing/state")
    page.shows("#down", "mail is down", "start failed on n")
    page.press("mail is down", "#down")
    page.shows("#health", "service down")
    assert "mail: start failed" not in page.text("#verdict")
    page.shows("#past", "mail is down")
    page.check_layout("down")
    page.press("Show the log of mail", "#down")
    page.shows("#dialog pre", "/missing/state")
    page.picture("resource-log")
    page.type(Keys.ESCAPE)
    crm("resource", "stop", "mail")
    page.until("the alarm to end", lambda: not page.text("#down"))
    crm("configure", "delete", "mail")
    page.until("the outage to disappear", lambda: "mail is down" not in page.text("#past"))


def headline(*applications):
    """Returns how the page sums up an incident. Each application is its name, its seconds of downtime, and whether that is over."""
    wholes = [{"resource": name, "certainty": "exact", "seconds": seconds, "over": is_over, "spans": []} for name, seconds, is_over in applications]
    incident = {"begin": 0, "reason": "n1 was lost", "applications": [{"whole": whole, "parts": [whole]} for whole in wholes]}
    return page.driver.execute_async_script("""
        const [incident, done] = arguments;
        import("./api.js").then(({ known, publish }) => {
            const real = known.outages;
            publish("outages", [incident]);
            const text = document.querySelector("#past summary").lastChild.textContent;
            publish("outages", real);
            done(text.trim());
        });""", incident)


def check_headlines():
    text = headline(("mail", 9, True), ("shop", 2, False), ("wiki", 1, False))
    assert text == "shop is down, with 1 more application, and 1 more had been, because n1 was lost", text
    text = headline(("shop", 2, True), ("mail", 9, True))
    assert re.fullmatch(r"mail was down for 9[.0]* s, with 1 more application, because n1 was lost", text), text


def check_lost_node():
    """With a wrong hardware address, packets vanish as if the node had lost power."""
    say("serve n1")
    device = subprocess.check_output(["ip", "route", "get", "10.97.0.2"], text=True).split()[2]
    subprocess.check_call(["ip", "neighbour", "replace", "10.97.0.2", "lladdr", "02:00:00:00:00:99", "dev", device])
    page.expected_errors.append("net::ERR_")
    page.shows("#lost", "The connection to n2 is lost")
    page.check_layout("lost")
    page.press("Continue on n1", "#lost")
    page.log_in("reader")
    page.shows("[data-node=n1]", "shop")
    assert page.driver.current_url.startswith("https://10.97.0.1:7630/")
    subprocess.check_call(["ip", "neighbour", "delete", "10.97.0.2", "dev", device])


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
    assert page.text("#choices").strip() == "Show log", "a reader sees: " + page.text("#choices")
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
    check_actions()
    check_outage()
    check_headlines()
    say("told a reader watched, an operator moved the service there and back")

    # Dark, then a phone.
    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": "dark"}]})
    page.picture("dark")
    page.press("^shop", "[data-node=n1]")
    page.shows("#choices", "Move")
    page.check_layout("dark-dialog")
    page.type(Keys.ESCAPE)
    check_lost_node()
