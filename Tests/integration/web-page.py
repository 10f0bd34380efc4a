"""The scenario of web.sh in Chromium. What shall happen to the cluster meanwhile is printed: `kill n1`, `start n1`."""

import re
import sys

from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import WebDriverWait

address, password, pictures = sys.argv[1], sys.argv[2], sys.argv[3] if len(sys.argv) > 3 else ""


def say(*words):
    print(*words, flush=True)


def browser(width, height, *options):
    settings = webdriver.ChromeOptions()
    for option in (
        "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--ignore-certificate-errors",
        "--no-first-run", "--disable-background-networking", f"--window-size={width},{height}", *options,
    ):
        settings.add_argument(option)
    settings.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=settings)


page = browser(1200, 1000)


def picture(name):
    if pictures:
        page.save_screenshot(f"{pictures}/{name}.png")


def find(selector):
    return page.find_element(By.CSS_SELECTOR, selector)


def text(selector="body"):
    return find(selector).text


def until(what, condition, seconds=20):
    try:
        return WebDriverWait(page, seconds, 0.05, ignored_exceptions=(Exception,)).until(lambda _: condition())
    except Exception:
        picture("failed")
        raise SystemExit(f"not within {seconds} s: {what}; the page says: {text()}; {page.get_log('browser')}")


def log_in(user, word=password):
    until("the login", lambda: find("#login").is_displayed())
    # By keyboard alone: the cursor is where the name belongs.
    page.switch_to.active_element.send_keys(user, Keys.TAB, word, Keys.ENTER)


def rests():
    return "transition in progress" not in text("#verdict") and text("#verdict")


def node(name):
    return text(f"[data-node={name}]")


def events():
    return page.execute_script("return [...document.querySelectorAll('#event-list li')].map((line) => line.textContent)")


def press(name, place="body", how=lambda button: button.click()):
    """Presses the button of that name, as soon as there is one; while things change, it may be another one a moment later."""

    def attempt():
        for candidate in find(place).find_elements(By.TAG_NAME, "button"):
            if candidate.is_displayed() and re.search(name, candidate.text):
                how(candidate)
                return True
        return False

    until(f"a button {name}", attempt)


try:
    page.get(address)
    log_in("reader", "wrong")
    until("a refusal", lambda: "Incorrect user name or password" in text("#refusal"))
    picture("login")
    find("#login [name=user]").clear()
    find("#login [name=password]").clear()
    find("#login [name=user]").click()
    log_in("reader")
    until("how things stand", rests)
    assert "shop" in node("n1") and "mail" in node("n2"), text()
    picture("well")

    say("kill n1")
    until("the service on n2", lambda: "shop" in node("n2"))
    picture("moved")
    until("the start to complete", lambda: "busy" not in find("[data-node=n2] [data-key='shop n2']").get_attribute("class"))
    started = r"action finished: operation shop_start_0.* node n2"
    until("the event", lambda: any(re.search(started, line) for line in events()))
    until("word of the death", lambda: "n1 is offline" in text("#verdict"))
    until("the interruption", lambda: "shop was down for" in text("#past") and "n1 was lost" in text("#past"))
    picture("after")

    # Why: by keyboard, and without buttons that would fail.
    press("^shop", "[data-node=n2]", lambda button: button.send_keys(Keys.ENTER))
    until("the reason", lambda: "n1" in text("#dialog-body table"))
    picture("explained")
    assert not find("#choices").find_elements(By.TAG_NAME, "button"), "a reader sees: " + text("#choices")
    page.switch_to.active_element.send_keys(Keys.ESCAPE)
    until("the dialog to close", lambda: not find("#dialog").is_displayed())

    # The operator brings it back; the node prefers to have it, so it is sent away first.
    press("Log out")
    log_in("operator")
    say("start n1")
    until("n1 again", lambda: "online" in node("n1") and "shop" in node("n1"), 40)
    for target, origin in (("n2", "n1"), ("n1", "n2")):
        until("rest", rests)
        press("^shop", f"[data-node={origin}]")
        press(f"^Move to {target}$", "#choices")
        until("the preview", lambda: f"moves shop from {origin} to {target}" in text("#foretold"))
        picture(f"preview-{target}")
        assert "shop" in node(origin), "it moved before the user confirmed"
        press(f"^Move to {target}$", "#foretold")
        until("the move", lambda: "shop" in node(target) and "shop" not in node(origin))
        picture(f"moving-{target}")
    # A node is emptied, after a look at what that does, and filled again.
    for action, expected in (("Put in standby", "moves shop from n1 to n2"), ("Take out of standby", "moves shop from n2 to n1")):
        until("rest", rests)
        press("^n1$", "[data-node=n1]")
        press(action, "#choices")
        until("the preview", lambda: expected in text("#foretold"))
        picture(f"preview-{action.split()[0]}")
        find("#foretold .main").click()
        target = expected.split()[-1]
        until("the move", lambda: "shop" in node(target))
    say("told a reader watched, an operator moved the service there and back")

    # Dark, then a phone.
    page.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": "dark"}]})
    picture("dark")
    until("rest", rests)
    page.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": 360, "height": 740, "deviceScaleFactor": 2, "mobile": True})
    assert page.execute_script("return document.documentElement.scrollWidth") <= 360, "the page is wider than a phone"
    picture("phone")
    press("^shop", "[data-node=n1]")
    until("the choice", lambda: "Move" in text("#choices"))
    picture("phone-dialog")
    complaints = [line["message"] for line in page.get_log("browser") if "401" not in line["message"] and "403" not in line["message"]]
    assert not complaints, complaints
finally:
    page.quit()
