"""The scenario of web-editing.sh."""

import json
import os
import subprocess
import sys

from harness.browser import Browser, Keys


def crm(*words):
    return subprocess.check_output(["lockstep", *words], text=True)


def configuration():
    return crm("configure", "show")


def wait_for_shop(address):
    fetch = ["curl", "-s", "-m", "1", "--noproxy", "*", f"http://{address}/index.html"]
    page.until(f"Apache at {address}", lambda: subprocess.run(fetch, capture_output=True).stdout == b"the shop\n")
    page.shows("[data-resource=g-shop]", "running")
    page.wait_until_idle()


def confirm(*phrases):
    """Checks the preview, and applies the change by keyboard."""
    page.shows("#preview", "This change", *phrases)
    page.type(Keys.ENTER)
    page.until("the dialog to close", lambda: not page.text("#dialog"))


def choose(name, action):
    page.press(f"^{name}$", "main")
    page.press(f"^{action}$", "#choices")


def create_group():
    before = configuration()
    page.press("Resources", "nav")
    page.press("Create", "main")
    page.shows("#dialog", "From a template")
    page.check_layout("create")
    page.press("^apache", "#dialog")
    page.enter("id", "my shop", Keys.TAB, "10.97.0.500", Keys.ENTER)
    page.shows(".field:has([name=id][aria-invalid=true]:focus)", "Begin with a letter")
    page.shows(".field:has([name='virtual-ip:params.ip'][aria-invalid=true])", "Enter an IPv4 or IPv6 address")
    page.check_layout("invalid")
    page.enter("id", "shop", Keys.TAB, "10.97.0.50")
    page.enter("virtual-ip:params.cidr_netmask", "24")
    page.find("dialog [name='data']").send_keys("none")
    page.enter("apache:params.configfile", sys.argv[3], Keys.ENTER)
    page.shows("#preview", "starts", "+ group g-shop shop-vip shop")
    assert "after start shop-vip" in page.find("#preview svg").get_attribute("aria-label") and page.count("#preview .arrow")
    page.check_layout("preview")
    assert configuration() == before, "the preview changed the configuration"
    confirm()
    wait_for_shop("10.97.0.50")
    page.check_layout("resources")


def edit_and_undo():
    before = configuration()
    choose("shop-vip", "Edit")
    page.enter("params.ip", "10.97.0.51", Keys.ENTER)
    confirm("restarts", "- primitive shop-vip: params ip=10.97.0.50", "+ primitive shop-vip: params ip=10.97.0.51")
    wait_for_shop("10.97.0.51")
    page.press("Undo", "#toast")
    confirm("restarts", "+ primitive shop-vip: params ip=10.97.0.50")
    wait_for_shop("10.97.0.50")
    assert configuration() == before, configuration()
    for view, phrase in (("Overview", "Last transition"), ("Fencing", "never tested"), ("Network", "No network faults"),
                         ("History", "operator using web")):
        page.press(view, "nav")
        page.shows("main", phrase)
        page.check_layout(view.lower())
    assert page.count("#plan .arrow"), "the transition has no arrows"


def create_clone_and_constraint():
    page.press("Resources", "nav")
    page.press("Create", "main")
    page.press("^ocf:pacemaker:Stateful$", "#dialog")
    page.enter("id", "db", Keys.TAB, Keys.TAB, "promotable")
    page.press("Preview", "#dialog")
    confirm("+ clone db-clone db")
    page.shows("[data-resource=db-clone]", "promotable clone", "Promoted: n", "Unpromoted: n")
    choose("db-clone", "Add constraint")
    page.press("^Location", "#dialog")
    page.enter("id", "db-home", Keys.TAB, Keys.TAB, "n1", Keys.TAB, "50", Keys.ENTER)
    confirm("+ location db-home db-clone 50: n1")


def edit_concurrently():
    page.press("Constraints", "nav")
    choose("db-home", "Edit")
    page.enter("score", "70", Keys.ENTER)
    page.shows("#preview", "70: n1")
    crm("resource", "meta", "fence", "set", "password", "swordfish")
    page.press("Apply", "#preview")
    page.shows("#preview", "changed after the preview")
    assert "50: n1" in configuration()
    page.press("Preview again", "#preview")
    confirm()
    page.shows("main", "db-clone prefers n1 (score 70)")
    page.check_layout("constraints")


def delete_and_undo():
    page.press("Resources", "nav")
    choose("db-clone", "Delete…")
    page.press("^Stop db-clone", "#dialog")
    confirm("stops db")
    page.shows("[data-resource=db-clone]", "disabled")
    before = configuration()
    choose("db-clone", "Delete")
    confirm("- primitive db", "- location db-home")
    assert "db-clone" not in configuration()
    page.press("History", "nav")
    page.shows(".change", "- primitive db")
    page.press("Undo", ".change")
    confirm("+ location db-home")
    assert configuration() == before, configuration()


def check_warning():
    """The warning about a misplaced password must not quote it."""
    revision = json.loads(page.request("form", {"object": "fence"})[1])["revision"]
    preview = page.request("plan", {"action": "save", "object": "fence", "revision": revision, "values": {"meta.password": "swordfish2"}})[1]
    assert json.loads(preview)["remarks"] and "swordfish" not in preview, preview


def check_reader():
    before = configuration()
    page.shows("main", "ip=10.97.0.51", "password=")
    assert "Undo" not in page.text("main")
    history = page.request("history", {})[1]
    assert "swordfish" not in history
    page.press("Resources", "nav")
    page.press("^shop-vip$", "main")
    page.shows("#dialog", "ip=10.97.0.50")
    assert page.text("#choices").strip() == "Show log" and "Create" not in page.text("main")
    last = json.loads(history)["changes"][0]
    for request in (
        {"action": "save", "template": "virtual-ip", "values": {"id": "other", "virtual-ip:params.ip": "10.97.0.60"}},
        {"action": "delete", "objects": ["db-home"]}, {"action": "undo", "change": last["number"]},
    ):
        for endpoint in ("form", "plan", "do"):
            assert page.request(endpoint, {**request, "version": last["version"]})[0] == 403, (endpoint, request)
    assert configuration() == before


def check_stateless_template():
    request = {"action": "save", "template": "nginx", "values": {"id": "site", "data": "none", "virtual-ip:params.ip": "10.97.0.70"}}
    added = json.loads(page.request("plan", request)[1])["difference"]["added"]
    assert any("VirtualIP" in line and "10.97.0.70" in line for line in added) and "colocation g-site-with-site-clone inf: g-site site-clone" in added, added
    request["values"]["single-node"] = "true"
    assert "group g-site site-vip site" in json.loads(page.request("plan", request)[1])["difference"]["added"]


def protect_command():
    """The application dies with a message once the file `broken` exists."""
    site = os.path.join(os.path.dirname(sys.argv[3]), "site")
    with open(f"{site}/serve", "w") as script:
        script.write(f"#!/bin/sh\n[ -e {site}/broken ] && echo the licence has expired && exit 1\nexec /usr/bin/python3 -m http.server -d {site} 8080\n")
    os.chmod(f"{site}/serve", 0o755)
    assert "Protect" not in page.text("main") and page.request("form", {"application": "command"})[0] == 403
    crm("configure", "property", "enable-acl=false")
    before = configuration()
    page.press("Protect an application", "main")
    page.press("^Command", "#dialog")
    page.enter("command", f"{site}/serve", Keys.TAB, "nobdy")
    page.enter("address", "10.97.0.60")
    page.enter("check", "http://localhost:8080/index.html", Keys.ENTER)
    page.shows("#dialog .problem", "n2: the user nobdy", "Nothing was changed")
    page.check_layout("protect")
    page.enter("user", Keys.DELETE, Keys.ENTER)
    page.shows("#dialog .problem", "where serve keeps its data")
    page.enter("data", "none")
    page.enter("user", Keys.ENTER)
    page.shows("#preview", "Start serve on n", "Serve it at 10.97.0.60")
    page.check_layout("protect-preview")
    assert configuration() == before, "the preview changed the configuration"
    confirm()
    page.shows("#toast", "serve is protected", "10.97.0.60")
    assert subprocess.check_output(["curl", "-s", "--noproxy", "*", "http://10.97.0.60:8080/index.html"]) == b"the shop\n"

    page.press("^Overview$", "nav")
    page.shows("#applications", "serve", "running", "10.97.0.60", "healthy", "never tried")
    assert "serve" not in page.text("#nodes"), "the application is listed twice"
    page.press("^Edit$", "#applications")
    page.enter("data", "per-node")
    page.enter("check", "http://localhost:8080/", Keys.ENTER)
    page.shows("#preview", "Update serve without restarting it", "Each node has its own data", "Check http://localhost:8080/ every")
    confirm()
    page.check_layout("applications")

    open(f"{site}/broken", "w").close()
    page.press("^serve$", "main")
    page.press("^Restart$", "#choices")
    page.press("^Restart$", "#preview")
    page.shows("#preview .problem", "serve was not started")
    page.type(Keys.ESCAPE)
    page.press("serve is down", "#down")
    page.shows("#down", "the licence has expired")
    page.check_layout("last-lines")
    assert not page.text("[data-application=serve] [data-label='Up for']")
    page.press("^Open serve$", "#down")
    page.shows("#dialog .problem", "the licence has expired")
    assert page.text("#dialog").count("start failed") == 1 and "crm " not in page.text("#dialog"), page.text("#dialog")
    page.picture("failed-resource")
    page.press("Show log", "#choices")
    page.shows("#dialog pre", "serve: the licence has expired")
    page.type(Keys.ESCAPE)
    page.press("^Unprotect$", "#applications")
    page.shows("#preview", "Stop serve-vip and serve")
    confirm()
    page.shows("#applications", "No application")


with Browser(*sys.argv[1:3]) as page:
    page.log_in("operator")
    create_group()
    edit_and_undo()
    create_clone_and_constraint()
    edit_concurrently()
    delete_and_undo()
    check_warning()
    check_stateless_template()
    page.press("Log out")
    page.log_in("reader")
    check_reader()
    page.type(Keys.ESCAPE)
    protect_command()
