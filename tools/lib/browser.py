"""Drives Chromium through the console while the sharded store runs its demo: tools/test console."""

import re
import subprocess
import sys
import threading
from pathlib import Path

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.chrome.webdriver import WebDriver
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.wait import WebDriverWait

VIEWS = {
    "overview": "",
    "nodes": "/nodes",
    "node": "/node?name=n1",
    "databases": "/databases",
    "table": "/table?id=2/16384",
    "shard": "/shard?id=2/16384/shard-0",
    "keys": "/keys",
    "problems": "/problems",
    "policies": "/policies",
    "dropped": "/dropped",
    "moving": "/moving",
    "changes": "/changes",
}


def start_browser() -> WebDriver:
    options = webdriver.ChromeOptions()
    # It is to speak to loopback only. Its sandbox does not start for root.
    for flag in ["headless=new", "no-sandbox", "no-proxy-server", "disable-background-networking",
                 "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]:  # fmt: skip
        options.add_argument(f"--{flag}")
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)


def dress(browser: WebDriver, scheme: str, width: int) -> None:
    feature = {"name": "prefers-color-scheme", "value": scheme}
    browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [feature]})
    screen = {"width": width, "height": 960, "deviceScaleFactor": 1, "mobile": False}
    browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", screen)


def start_store(program: str, *options: str) -> tuple["subprocess.Popen[str]", str]:
    store = subprocess.Popen(
        [program, "--nodes", "6", "--shards", "12", *options],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
    )  # fmt: skip
    for line in store.stdout or []:
        if found := re.search(r"http://\S+/console", line):
            threading.Thread(target=lambda: sys.stdout.writelines(store.stdout or [])).start()
            return store, found[0]
    sys.exit("the store has not started")


def look_at_all(browser: WebDriver, console: str, folder: Path) -> None:
    for scheme, width in [("light", 1200), ("dark", 1200), ("light", 390), ("dark", 390)]:
        dress(browser, scheme, width)
        for name, path in VIEWS.items():
            browser.get(console + path)
            assert browser.find_element(By.TAG_NAME, "h1").text != "Nothing to show", name
            assert browser.find_element(By.TAG_NAME, "html").get_property("scrollWidth") == (
                browser.find_element(By.TAG_NAME, "html").get_property("clientWidth")
            ), f"{name} is wider than {width} pixels"
            browser.save_screenshot(str(folder / f"{name}-{scheme}-{width}.png"))
    assert not (log := browser.execute("getLog", {"type": "browser"})["value"]), log


def look_at_outage(browser: WebDriver, program: str, shards: int, folder: Path) -> None:
    store, console = start_store(program, "--nodes", "3", "--shards", str(shards), "--ttl", "8")
    try:
        browser.get(console + "/problems")
        print("kill n1\nkill n2", file=store.stdin, flush=True)
        WebDriverWait(browser, 120).until(lambda _: "--force" in browser.page_source)
        for width in [1300, 390]:
            dress(browser, "light", width)
            browser.get(console + "/problems")
            for command in browser.find_elements(By.TAG_NAME, "code"):
                assert command.rect["x"] + command.rect["width"] <= width, command.text
            browser.save_screenshot(str(folder / f"problems-of-{shards}-{width}.png"))
    finally:
        store.terminate()


def use_keyboard_without_scripts(browser: WebDriver, console: str) -> None:
    browser.execute_cdp_cmd("Emulation.setScriptExecutionDisabled", {"value": True})
    browser.get(console)
    webdriver.ActionChains(browser).send_keys(Keys.TAB * 3, Keys.ENTER).perform()
    WebDriverWait(browser, 10).until(lambda _: browser.title.startswith("Nodes"))
    browser.execute_cdp_cmd("Emulation.setScriptExecutionDisabled", {"value": False})


def main(program: str, folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    with start_browser() as browser:
        store, console = start_store(program, "--demo", "--ttl", "4")
        try:
            dress(browser, "light", 1200)
            browser.get(console)
            # The page must notice by itself that the demo has killed the control plane.
            WebDriverWait(browser, 300).until(
                lambda _: browser.find_element(By.ID, "stale").is_displayed()
            )
            assert store.wait() == 0, "the demo has failed"
            browser.get("about:blank")
            browser.execute("getLog", {"type": "browser"})

            store, console = start_store(program)
            browser.get(console)
            assert "is down" not in browser.page_source
            # The page is not loaded again: it must notice the killed node by itself.
            print("kill n2", file=store.stdin, flush=True)
            WebDriverWait(browser, 60).until(lambda _: "is down" in browser.page_source)
            look_at_all(browser, console, folder)
            use_keyboard_without_scripts(browser, console)
        finally:
            store.terminate()
        for shards in [1, 1000]:
            look_at_outage(browser, program, shards, folder)
    print(f"The console works. Its screenshots are in {folder}")


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
