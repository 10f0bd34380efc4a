"""The scenario of web-many-resources.sh."""

import sys

from harness.browser import Browser, Keys

with Browser(*sys.argv[1:3]) as page:
    page.log_in("operator")
    page.shows("#tiles", "480 of 500 running")
    page.check_layout("many-overview")
    page.press("^Show all 20$", "#stopped")
    page.shows("#resource-count", "20 of 500")
    page.find("[name=state]").send_keys("All")
    page.shows("#resource-count", "500 of 500")
    page.check_layout("many-resources")
    page.find("[name=node]").send_keys("n1")
    page.until("only the resources on n1", lambda: 100 < page.count("#resource-rows tr") < 400)
    page.find("[name=node]").send_keys(Keys.HOME)

    # By keyboard alone: search, skip the filters and the two buttons, select a member of the group, and edit it.
    page.press("Overview", "nav")
    page.type("/", "customer-077")
    page.shows("#resource-count", "4 of 500")
    page.shows("#resource-filters", "Create")
    page.type(Keys.TAB * 5, Keys.END, Keys.ENTER)
    page.shows("#dialog", "primitive web-077", "Score")
    page.check_layout("many-details")
    page.type(Keys.TAB, Keys.ENTER)
    page.shows("#dialog", "Edit web-077")
    page.type("green", Keys.ENTER)
    page.shows("#preview", "restarts web-077", "color=green")
    page.type(Keys.ENTER)
    page.shows("#toast", "Saved web-077")
    page.until("the focus to return", lambda: page.text(":focus") == "web-077")

    page.press("Overview", "nav")
    page.press("^n1$", "#nodes")
    page.press("Put in standby", "#choices")
    page.shows("#preview", "moves")
    page.check_layout("many-preview")
    page.type(Keys.ESCAPE)
    for view, phrase in (("Constraints", "125 of 125"), ("History", "color=green"), ("Fencing", "reaches the witness")):
        page.press(view, "nav")
        page.shows("main", phrase)
        page.check_layout(f"many-{view.lower()}")
