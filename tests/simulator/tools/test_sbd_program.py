"""Tests that the simulated sbd matches the real one, with regular files as disks.

The real program only runs the commands in `HARMLESS`, because the others could reset the machine.
"""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from hasim import Session

REAL = shutil.which("sbd", path=f"{os.environ.get('PATH', '')}:/usr/sbin")
COMPILER = shutil.which("cc")
HARMLESS = frozenset({"create", "dump", "list", "allocate", "message"})
DISKS = {"A": "/dev/sde", "B": "/dev/sdf", "NONE": "/dev/none"}
NAMES = {path: name for name, path in DISKS.items()}
SECTORS = """\
#include <stdarg.h>
/* sbd asks a disk for the size of its sectors, which a plain file does not know. */
int ioctl(int file, unsigned long request, ...) {
    va_list rest;
    va_start(rest, request);
    int *size = va_arg(rest, int *);
    va_end(rest);
    if (request != 0x1268) return -1;
    *size = 512;
    return 0;
}
"""
LINES = """\
-d A dump
-d A list
-d A -2 0 -4 0 create
-d A dump
-d A list
-d A allocate node1
-d A allocate NODE1
-d A list
-d A -n me message node1 test
-d A list
-d A message node2 test
-d A message node1 nonsense
-d A message node1
-d A -n node1 message LOCAL exit
-d A list
-d A -d B list
-d A -d B dump
-d A -d NONE message node1 reset
-d A -d B -1 10 -2 0 -4 0 create
-d A -d B dump
-d A -d B allocate n2
-d A -d NONE -d B -n me message n2 off
-d A -d B list
-d NONE create
-d NONE dump
-d NONE list
-d NONE allocate n
-d A allocate
-d A -d B -d NONE -d A list
-d relative list
list
create
message node1 test
"""


def mask_uuids(text: str) -> str:
    return re.sub(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID", text)


@pytest.mark.differential
def test_disk_commands_match_real_sbd(tmp_path: Path) -> None:
    if REAL is None or COMPILER is None:
        pytest.skip("needs the real sbd and a C compiler")
    source, library = tmp_path / "sectors.c", tmp_path / "sectors.so"
    source.write_text(SECTORS, encoding="utf-8")
    subprocess.run([COMPILER, "-shared", "-fPIC", "-o", library, source], check=True)
    for name in ("A", "B"):
        (tmp_path / name).write_bytes(bytes(2**20))
    session = Session("two-servers")
    for line in LINES.splitlines():
        words = line.split()
        assert HARMLESS & set(words), line
        real = subprocess.run(
            [REAL, *(str(tmp_path / word) if word in DISKS else word for word in words)],
            env={"LD_PRELOAD": str(library)},
            capture_output=True,
            text=True,
            timeout=60,
        )
        ours = session.run("node1", " ".join(["sbd", *(DISKS.get(word, word) for word in words)]))
        expected = [mask_uuids(text.replace(f"{tmp_path}/", "")) for text in (real.stdout, real.stderr)]
        actual = [
            mask_uuids(re.sub(r"/dev/\w+", lambda match: NAMES[match[0]], text)) for text in (ours.stdout, ours.stderr)
        ]
        assert (real.returncode, *expected) == (ours.exit, *actual), line
