"""Measure the download size and load time of a JupyterLite lesson, with a cold and a warm browser cache.

python benchmarks/jupyterlite.py SITE

SITE is the output of `docs/build.py --live`. It is served on the loopback interface, so the times exclude network
delays. Sizes are reported uncompressed and, in parentheses, with gzip applied to text files. The CPU time covers all
browser processes and depends less on the load of the machine than the elapsed time does.
"""

import gzip
import sys
import tempfile
import time
from pathlib import Path

import psutil

from scripts import browser, jupyterlite

LESSON = "live/lab/index.html?path=en/01-failover.ipynb"
COMPRESSED_SUFFIXES = (".packed", ".whl", ".zip", ".woff2", ".png")


def main() -> None:
    """Open lesson 1 twice with the same browser profile and print the results of each visit."""
    folder = Path(sys.argv[1])
    with tempfile.TemporaryDirectory() as profile, jupyterlite.serve_site(folder) as site:
        for visit in ("first visit", "second visit"):
            site.sent.clear()
            with browser.open_page(Path(profile), 1280, 720) as page:
                start = time.monotonic()
                page.goto(f"{site.address}/{LESSON}")
                page.wait_for_selector("#hasim-loading progress")
                loading_seconds = time.monotonic() - start
                page.wait_for_selector(".hasim-diagram", timeout=240_000)
                diagram_seconds = time.monotonic() - start
                cpu_seconds = sum(sum(each.cpu_times()[:2]) for each in list_browser_processes())
            plain = sum(path.stat().st_size for path in site.sent) / 1e6
            sent = sum(compute_transfer_size(path) for path in site.sent) / 1e6
            times = f"loading screen {loading_seconds:.1f} s, diagram {diagram_seconds:.1f} s, CPU {cpu_seconds:.1f} s"
            print(f"{visit}: {times}, {len(site.sent)} files, {plain:.1f} MB ({sent:.1f})")


def list_browser_processes() -> list[psutil.Process]:
    """Return all browser processes."""
    return [each for each in psutil.Process().children(recursive=True) if "chrom" in each.name()]


def compute_transfer_size(path: Path) -> int:
    """Return the transfer size of a file, assuming that the server compresses text files."""
    data = path.read_bytes()
    return len(data) if path.name.endswith(COMPRESSED_SUFFIXES) else len(gzip.compress(data, 6))


if __name__ == "__main__":
    main()
