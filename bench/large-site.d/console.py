"""Opens each view of the console in turn, and prints what it reads in a minute while one job is replaced every 5 s."""

import os
import sys
import time
from pathlib import Path
from urllib.parse import quote

import host
from browser import Browser
from faulty_site import FaultySite, tray

REPLACE_SECONDS = 5
SETTLE_SECONDS = 4
# On fewer racks, the jobs that fill the site may not fit beside the reserved one.
RACKS_MIN = 15


def addresses(site: FaultySite):
    """Yields the name and the address of each view."""
    for view in ["overview", "fabric", "nodes", "jobs", "queue", "tenants", "usage", "services", "pools", "servers"]:
        yield view, view
    yield "fabric-use", "fabric?colour=use"
    yield "finished-jobs", "jobs?show=finished"
    yield "rack", "domain?domain=" + quote(site.api.call("topology")["domains"][2]["path"])
    yield "tenant", "tenant?tenant=language"
    yield "node", "node?node=" + tray(0, 0)
    yield "job", "job?job=" + site.a_job()


def measure(name: str, site: FaultySite, browser: Browser, seconds: int) -> None:
    browser.take_received()
    began, cpu = time.monotonic(), host.cpu_seconds(site.server)
    while time.monotonic() < began + seconds:
        site.replace_a_job()
        time.sleep(REPLACE_SECONDS)
    received, minutes = browser.take_received(), (time.monotonic() - began) / 60
    routes = ", ".join(f"{route} {size / 1e6 / minutes:.2f}" for route, size in received.items())
    cpu = (host.cpu_seconds(site.server) - cpu) / minutes
    print(f"| {name} | {sum(received.values()) / 1e6 / minutes:.2f} | {cpu:.1f} | {routes} |", flush=True)


def main(racks: int, seconds: int) -> None:
    if racks < RACKS_MIN:
        sys.exit(f"bench/console: {racks} racks (expected: at least {RACKS_MIN})")
    pictures = os.environ.get("SURESTATE_SCREENSHOTS")
    os.chdir(os.environ["work"])
    site = FaultySite(racks)
    site.start()
    site.fill()
    site.break_down()
    browser = Browser()
    browser.call("/url", url=f"http://127.0.0.1:{site.api.port}/ui/#servers")
    host.until("loading", lambda: "Live" in browser.run("return document.querySelector('header').innerText"), pause=0.5)
    print(f"Opening the console reads {sum(browser.take_received().values()) / 1e6:.1f} MB.")
    print("| View | MB a minute | CPU seconds of the server a minute | MB by route |")
    for name, address in addresses(site):
        browser.run(f"location.hash = '{address}'")
        time.sleep(SETTLE_SECONDS)
        measure(name, site, browser, seconds)
        if pictures:
            browser.screenshot(Path(pictures, f"{racks}-{name}.png"))
    browser.run("location.hash = 'overview'")
    browser.hide()
    time.sleep(SETTLE_SECONDS)
    measure("hidden", site, browser, seconds)


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
