"""Drives the web UI in Chromium. If $PICTURES names a directory, screenshots are saved there."""

import os

from selenium import webdriver
from selenium.common.exceptions import TimeoutException, WebDriverException
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import WebDriverWait


class Browser:
    """A context manager for one browser. It fails at the end if the page logged a script error."""

    def __init__(self, address, password):
        settings = webdriver.ChromeOptions()
        for option in (
            "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--ignore-certificate-errors",
            "--no-first-run", "--disable-background-networking", "--hide-scrollbars", "--force-prefers-reduced-motion", "--disable-lcd-text",
        ):
            settings.add_argument(option)
        settings.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=settings)
        self.password, self.expected_errors = password, []
        self.resize()
        self.driver.get(address)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        try:
            refusals = [f"status of {status}" for status in (401, 403, 409, 422)] + self.expected_errors
            errors = [line["message"] for line in self.driver.get_log("browser")
                      if line["level"] == "SEVERE" and not any(refusal in line["message"] for refusal in refusals)]
            assert not errors, errors
        finally:
            self.driver.quit()

    def resize(self, width=1200, height=800):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def picture(self, name):
        if os.environ.get("PICTURES"):
            self.driver.save_screenshot(f"{os.environ['PICTURES']}/{name}.png")

    def check_layout(self, name):
        """Checks that the page and the dialog fit the width of a phone and of a desktop."""
        for device, width in (("phone", 360), ("desktop", 1200)):
            self.resize(width)
            self.picture(f"{name}-{device}")
            fits = "return [...document.querySelectorAll('html, dialog')].every((part) => part.scrollWidth <= part.clientWidth)"
            assert self.driver.execute_script(fits), f"{name} is wider than a {device}"

    def find(self, selector):
        return self.driver.find_element(By.CSS_SELECTOR, selector)

    def count(self, selector):
        return self.driver.execute_script("return document.querySelectorAll(arguments[0]).length", selector)

    def text(self, selector="body"):
        """Returns the visible text of an element."""
        return self.driver.execute_script("const part = document.querySelector(arguments[0]); return part?.checkVisibility() ? part.innerText : ''", selector)

    def until(self, what, condition, seconds=180):
        try:
            return WebDriverWait(self.driver, seconds, 0.15, ignored_exceptions=(WebDriverException,)).until(lambda _: condition())
        except TimeoutException:
            self.picture("failed")
            raise SystemExit(f"timed out waiting for {what}; the page shows: {self.text()[-3000:]}") from None

    def shows(self, selector, *phrases):
        self.until(f"{phrases} in {selector}", lambda: all(phrase in self.text(selector) for phrase in phrases))

    def wait_until_idle(self):
        self.until("an idle cluster", lambda: self.text("#health") in ("healthy", "needs attention"))

    def type(self, *keys):
        """Sends keys to whatever has the focus."""
        webdriver.ActionChains(self.driver).send_keys(*keys).perform()

    def log_in(self, user, password=None):
        self.shows("#login", "Log in")
        self.type(user, Keys.TAB, password or self.password, Keys.ENTER)

    def press(self, pattern, place="body", how=lambda button: button.click()):
        """Presses the button or link whose text matches, as soon as there is one."""
        search = """return [...document.querySelectorAll(`${arguments[0]} :is(button, a, summary)`)]
            .find((button) => button.checkVisibility() && !button.disabled && RegExp(arguments[1]).test(button.innerText))"""

        def attempt():
            button = self.driver.execute_script(search, place, pattern)
            if button:
                how(button)
            return button

        self.until(f"the button {pattern}", attempt)

    def enter(self, field, *keys):
        """Replaces the text in a field of the dialog."""
        self.until(f"the field {field}", lambda: self.find(f"dialog [name='{field}']")).send_keys(Keys.CONTROL, "a", Keys.NULL, *keys)

    def request(self, name, body):
        """Sends an API request with the browser's session, and returns the status and the text of the response."""
        return self.driver.execute_script("""
            return fetch(`/api/${arguments[0]}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(arguments[1]) })
                .then(async (response) => [response.status, await response.text()])""", name, body)
