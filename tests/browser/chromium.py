"""The page in Chromium, by Playwright, and a page_server to look at.

Tests ask the browser what it shows, until it shows what they wait for. Chromium's virtual time can't
be used, because it waits for the end of the event stream, which never ends.
"""
import atexit
import json
import os
import shutil
import subprocess
import unittest
from contextlib import contextmanager
from functools import cache
from pathlib import Path

from fetched import playwright
from lab import wait  # found because fetched.py has added tests/lab to sys.path
from lab.process import set_session_nice
from lab.server import Server

CHROMIUM = shutil.which("chromium") or shutil.which("chromium-browser")
SHOWN = 10  # seconds: what a test awaits is at most 6 s ahead in its story, and the page shows it at once


def page_server_binary():
    """ctest names the program. Without ctest, takes the newest one of all build folders."""
    if "PAGE_SERVER" in os.environ:
        return os.environ["PAGE_SERVER"]
    root = Path(__file__).resolve().parents[2]
    built = sorted(root.glob("build/*/tests/page_server"), key=lambda path: path.stat().st_mtime)
    if not built:
        raise unittest.SkipTest("page_server is not built")
    return str(built[-1])


class PageServer:
    """Runs page_server on a free port. The story begins `seconds` after its start; the time before was recorded `days` ago."""

    def __init__(self, story, seconds=74, days=0):
        arguments = [page_server_binary(), story, str(seconds), str(days)]
        self.process = subprocess.Popen(arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        self.url = f"http://127.0.0.1:{self.process.stdout.readline().strip()}/"

    def stop(self):
        if self.process.stdin.closed:
            return
        self.process.stdin.close()
        self.process.wait(wait.SERVER_SECONDS)
        self.process.stdout.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()


# What tests may look at. `open` adds the page's state and its clock.
SEEN = """globalThis.seen = {};
    globalThis.EventSource = class extends EventSource {
        constructor(url) { super(url); seen.stream = this; }
    };"""


class Browser:
    """One tab. `run` evaluates JavaScript in it, `wait` until that is true."""

    def __init__(self):
        self.context = _chromium().new_context(timezone_id="Europe/Berlin")
        self.context.set_default_timeout(wait.SERVER_SECONDS * 1000)
        self.context.add_init_script(SEEN)
        self.page = self.context.new_page()
        self.requested, self.complaints = [], []
        self.page.on("request", lambda request: self.requested.append(request.url))
        self.page.on("pageerror", lambda error: self.complaints.append(str(error)))
        self.page.on("console", self._hear)

    def _hear(self, message):
        # If a test stops the server, requests fail. That is no error of the page.
        if message.type == "error" and not message.text.startswith("Failed to load resource"):
            self.complaints.append(message.text)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.context.close()

    def open(self, url, width=1280, height=900, dark=False, reduced_motion=False):
        """Goes to `url` and waits until the page has drawn a document of the agent's."""
        self.resize(width, height)
        self.page.emulate_media(color_scheme="dark" if dark else "light",
                                reduced_motion="reduce" if reduced_motion else "no-preference")
        self.page.goto(url)
        self.wait("!document.body.classList.contains('waiting')")
        self.run("""(async () => {
            seen.state = await import('./modules/state.js');
            seen.clock = (await import('./modules/time.js')).clock;
        })()""")

    def resize(self, width, height):
        self.page.set_viewport_size({"width": width, "height": height})

    def run(self, expression):
        return self.page.evaluate(expression)

    def wait(self, condition, seconds=SHOWN):
        """Waits until `condition` is true on the page. druidwatch promises that within `seconds` seconds."""
        # Playwright's wait_for_function evaluates text in the page, which the page's policy forbids.
        came = self.run("""new Promise((tell, complain) => {
            const end = performance.now() + %d;
            const ask = () => {
                try {
                    if (%s) tell(true);
                    else if (performance.now() > end) tell(false);
                    else setTimeout(ask, 20);
                } catch (error) { complain(error); }
            };
            ask();
        })""" % ((seconds + wait.ALLOWANCE_SECONDS) * 1000, condition))
        if not came:
            raise AssertionError(f"{wait.broken_promise(condition, seconds)}\n{self.text()}")

    def text(self, selector="body"):
        """The text that a person sees there."""
        return self.run(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def press(self, key):
        self.page.keyboard.press(key)

    def click(self, selector):
        """Clicks near the upper left corner of the first element, when it does not move any more."""
        self.page.locator(selector).first.click(position={"x": 1, "y": 5})

    def screenshot(self, path):
        self.page.screenshot(path=path, full_page=True)


@cache
def _chromium():
    """One browser for all tests of a process. Each test has its own context, so they share no data."""
    if not CHROMIUM:
        raise unittest.SkipTest("there is no chromium")
    driver = playwright().sync_playwright().start()
    browser = driver.chromium.launch(executable_path=CHROMIUM, args=["--hide-scrollbars"], timeout=wait.SERVER_SECONDS * 1000)
    atexit.register(driver.stop)
    atexit.register(browser.close)
    _give_share_of_a_server(browser)
    return browser


def _give_share_of_a_server(browser):
    """Playwright starts Chromium in a session of its own, which gets much less CPU time than the other tests. But a page that gets no
    CPU time for six seconds says that it is stale."""
    for process in browser.new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]:
        set_session_nice(process["id"], Server.nice_when_ready)


@contextmanager
def page_of(story, seconds=74, days=0, **window):
    """A browser that shows the page of a story, and its server. Both end together."""
    with PageServer(story, seconds, days) as server, Browser() as browser:
        browser.open(server.url, **window)
        yield browser, server
