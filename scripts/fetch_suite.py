"""Download Pacemaker's scheduler regression suite at a pinned commit.

    python -m scripts.fetch_suite          # the cases that the tests require (tests/data/conformance.json)
    python -m scripts.fetch_suite --all    # every case that Pacemaker's own runner lists

The files keep Pacemaker's license and are written to the reference folder (see tests/README.md).
"""

import argparse
import io
import json
import re
import tarfile
from collections.abc import Collection, Iterator
from pathlib import Path, PurePosixPath
from urllib.request import urlopen

from scripts import RECORDINGS, ROOT

COMMIT = "0a519a6e6b1663bb655b3f81afffff70529c50c4"  # Later than Pacemaker 3.0.1
ARCHIVE_URL = "https://github.com/ClusterLabs/pacemaker/archive/{}.tar.gz"
KINDS = ("xml", "summary", "scores", "exp", "dot")
"""The folders of the suite, which hold the inputs and the expected summaries, scores, and graphs."""
CASE = re.compile(r'^ *SchedulerTest\("([^"]+)"', re.MULTILINE)
"""A pattern that matches the cases in the suite's runner script. The folders also have inputs that it never runs."""
ARGUMENTS = re.compile(r'SchedulerTest\("([^"]+)",[^\n]*(\[[^][\n]*\])\)')
"""A pattern that matches the cases with extra options in the suite's runner script."""


def fetch(address: str, folder: Path, wanted: Collection[str] = ()) -> int:
    """Extract the `wanted` cases (by default, all) from a source archive into `folder`, and return the count."""
    with urlopen(address, timeout=120) as response, tarfile.open(fileobj=io.BytesIO(response.read())) as archive:
        files = {path: text for path, text in _iter_files(archive) if "cts" in path.parts}
    runner = next((text.decode() for path, text in files.items() if path.match("cts/cts-scheduler.in")), "")
    names = {name for name in CASE.findall(runner) if not wanted or name in wanted}

    count = 0
    folder.mkdir(parents=True, exist_ok=True)
    for path, text in files.items():
        if path.match("cts/scheduler/*/*") and path.parent.name in KINDS and path.stem in names:
            target = folder / path.parent.name / path.name
            target.parent.mkdir(exist_ok=True)
            target.write_bytes(text)
            count += path.suffix == ".xml"
    arguments = {name: json.loads(words) for name, words in ARGUMENTS.findall(runner) if name in names}
    (folder / "args.json").write_text(json.dumps(arguments, indent=1) + "\n")
    return count


def _iter_files(archive: tarfile.TarFile) -> Iterator[tuple[PurePosixPath, bytes]]:
    for member in archive:
        content = archive.extractfile(member)
        if content is not None:
            yield PurePosixPath(member.name), content.read()


def list_known_cases() -> set[str]:
    """Return the cases that the tests require. The rest of the suite is tested only if it has been downloaded."""
    results = json.loads((ROOT / "tests" / "data" / "conformance.json").read_text(encoding="utf-8"))
    return {name for names in results.values() for name in names}


def find_missing_cases(folder: Path) -> list[str]:
    """Return the required cases that have a file missing from `folder`."""
    required = sorted(list_known_cases())
    return [name for name in required if not all((folder / kind / f"{name}.{kind}").exists() for kind in KINDS)]


def main() -> None:
    """Download the suite unless it is already there, and fail if it is incomplete."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--all", action="store_true", help="download the whole suite")
    parser.add_argument("--url", default=ARCHIVE_URL.format(COMMIT), help="the source archive (default: %(default)s)")
    options = parser.parse_args()
    folder = RECORDINGS / "pacemaker-cts"
    if not options.all and not find_missing_cases(folder):
        print(f"The suite is already in {folder}")
        return
    try:
        count = fetch(options.url, folder, () if options.all else list_known_cases())
    except (OSError, tarfile.TarError) as error:
        parser.exit(1, f"Could not fetch {options.url}: {error}\n")
    if missing := find_missing_cases(folder):
        parser.exit(1, f"The archive lacks {len(missing)} required cases, such as {missing[0]}\n")
    print(f"{count} cases in {folder}")


if __name__ == "__main__":
    main()
