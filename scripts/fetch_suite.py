"""Fetch Pacemaker's scheduler regression suite, which is not a part of hasim, for the tests that need it.

    python -m scripts.fetch_suite                # the cases that hasim is known to decide as Pacemaker does
    python -m scripts.fetch_suite --all          # every case

The cases go to where the tests look for recordings (`tests/support.py`); they are under Pacemaker's own licence.
"""

from __future__ import annotations

import argparse
import io
import json
import re
import tarfile
from collections.abc import Collection, Iterator
from pathlib import Path, PurePosixPath
from urllib.request import urlopen

from scripts import RECORDINGS
from tests.support.conformance import ratchet

VERSION = "Pacemaker-3.0.1"
SOURCE = "https://github.com/ClusterLabs/pacemaker/archive/refs/tags/{}.tar.gz"
KINDS = ("xml", "summary", "scores", "exp", "dot")
"""Folders of the suite: the input, and what is expected as text, scores and transition."""
ARGUMENTS = re.compile(r'SchedulerTest\("([^"]+)",[^\n]*(\[[^][\n]*\])\)')
"""A case that is played with options of its own, in the script that plays the suite."""


def fetch(address: str, folder: Path, wanted: Collection[str] = ()) -> int:
    """Put the cases of a release's archive into a folder, all or those wanted; how many there were."""
    count, arguments = 0, {}
    with urlopen(address) as answer, tarfile.open(fileobj=io.BytesIO(answer.read())) as archive:
        for path, text in _files(archive):
            if path.match("cts/cts-scheduler.in"):
                found = ARGUMENTS.findall(text.decode())
                arguments = {name: json.loads(words) for name, words in found if not wanted or name in wanted}
            elif path.match("cts/scheduler/*/*") and path.parent.name in KINDS and (not wanted or path.stem in wanted):
                place = folder / path.parent.name / path.name
                place.parent.mkdir(parents=True, exist_ok=True)
                place.write_bytes(text)
                count += path.suffix == ".xml"
    (folder / "args.json").write_text(json.dumps(arguments, indent=1) + "\n")
    return count


def _files(archive: tarfile.TarFile) -> Iterator[tuple[PurePosixPath, bytes]]:
    for member in archive:
        content = archive.extractfile(member)
        if content is not None:
            yield PurePosixPath(member.name), content.read()


def main() -> None:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--all", action="store_true", help="also the cases of which it is not known")
    parser.add_argument("--version", default=VERSION, help=f"a tag of Pacemaker's repository (default {VERSION})")
    options = parser.parse_args()
    folder = RECORDINGS / "pacemaker-cts"
    wanted = () if options.all else {name for names in ratchet().values() for name in names}
    count = fetch(SOURCE.format(options.version), folder, wanted)
    print(f"{count} cases in {folder}")


if __name__ == "__main__":
    main()
