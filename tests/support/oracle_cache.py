"""A persistent cache of the results of real programs, shared between test runs.

Differential tests spend most of their time in the real programs, which are deterministic. The cache key consists of
the command, its environment, the contents of the files that it may read, and the cluster packages' versions.
Changes that the program makes to the files are stored as well and reapplied on a cache hit.

The cache is a file in pytest's cache directory, and `pytest --cache-clear` empties it. The entries used by a failed
test are evicted, because a result may depend on the date.
"""

import json
import re
import shutil
import sqlite3
import subprocess
import zlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any

LIST_PACKAGES = (("dpkg-query", "--show"), ("rpm", "--query", "--all"))
CLUSTER_PACKAGE = re.compile(r"pacemaker|corosync|crmsh|^pcs\b|-agents|libxml2|libxslt|lxml")
"""A pattern that matches the system packages whose versions affect the results."""


class OracleCache:
    """A cache of results keyed by request digest. It is stored in a file that several processes may share."""

    def __init__(self, path: Path) -> None:
        self._table = sqlite3.connect(path, timeout=60, isolation_level=None)
        self._table.execute("PRAGMA journal_mode=WAL")
        self._table.execute("PRAGMA synchronous=OFF")
        self._table.execute("CREATE TABLE IF NOT EXISTS answers (question BLOB PRIMARY KEY, answer BLOB)")
        self.used: set[bytes] = set()

    def get(self, question: bytes) -> str | None:
        """Return the cached result, or None."""
        self.used.add(question)
        row = self._table.execute("SELECT answer FROM answers WHERE question = ?", (question,)).fetchone()
        return zlib.decompress(row[0]).decode() if row else None

    def put(self, question: bytes, answer: str) -> None:
        """Store a result."""
        packed = zlib.compress(answer.encode(), 1)
        self._table.execute("INSERT OR REPLACE INTO answers VALUES (?, ?)", (question, packed))

    def forget(self) -> None:
        """Evict all results that were used since the last call of `begin`."""
        self._table.executemany("DELETE FROM answers WHERE question = ?", [(key,) for key in self.used])

    def begin(self) -> None:
        """Start tracking the results that a new test uses."""
        self.used.clear()


HUNG = -9
"""The exit status of a program that had to be killed."""

memory: OracleCache | None = None
"""The cache for this test run, which `tests/conftest.py` opens. If it is None, caching is disabled."""


@cache
def _compute_fingerprint(program: str) -> str:
    """Return a digest of the program, the cluster packages' versions and the scripts that run crm and pcs.

    It is the same on every machine with these versions, so CI runs can share the cache.
    """
    scripts = sorted(Path(__file__).parent.glob("*_fork_server.py"))
    files = [Path(shutil.which(program) or program), Path(__file__).with_name("query_cache.py"), *scripts]
    digest = sha256(b"".join(file.read_bytes() for file in files if file.exists()))
    for command in LIST_PACKAGES:
        if shutil.which(command[0]):
            packages = subprocess.run(command, capture_output=True, text=True).stdout.splitlines()
            digest.update("\n".join(sorted(filter(CLUSTER_PACKAGE.search, packages))).encode())
    return digest.hexdigest()


def _contents(places: Iterable[Path]) -> dict[str, str | None]:
    """Return the text of each file, or None for a missing file. Folders are expanded to the files that they contain."""
    files: list[Path] = []
    for place in places:
        files += sorted(path for path in place.rglob("*") if not path.is_dir()) if place.is_dir() else [place]
    return {str(file): _text(file) for file in files}


def _text(file: Path) -> str | None:
    return file.read_bytes().decode(errors="surrogateescape") if file.is_file() else None


def get_or_compute(program: str, question: object, places: Sequence[Path], ask: Callable[[], Any]) -> Any:
    """Return the cached JSON result for this request, calling `ask()` on a miss.

    `places` are the files and folders that the program may read and change.
    """
    if memory is None:
        return ask()
    folders = list(dict.fromkeys(str(place if place.is_dir() else place.parent) for place in places))
    names = sorted(((folder, f"@folder {number}@") for number, folder in enumerate(folders)), key=_longest_first)
    before = _contents(places)
    request = json.dumps([program, _compute_fingerprint(program), question, before])
    for folder, name in names:
        request = request.replace(folder, name)
    key = sha256(request.encode()).digest()
    kept = memory.get(key)
    if kept is None:
        answer = ask()
        after = _contents(places)
        changes = {file: after.get(file) for file in before | after if after.get(file) != before.get(file)}
        kept = json.dumps([answer, changes])
        for folder, name in names:
            kept = kept.replace(folder, name)
        memory.put(key, kept)
        return answer
    for folder, name in names:
        kept = kept.replace(name, folder)
    answer, changes = json.loads(kept)
    for file, text in changes.items():
        _write(Path(file), text)
    return answer


def _longest_first(pair: tuple[str, str]) -> int:
    return -len(pair[0])


def _write(file: Path, text: str | None) -> None:
    if text is None:
        file.unlink(missing_ok=True)
        return
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(text.encode(errors="surrogateescape"))


def run_cached_program(
    words: Sequence[str],
    places: Sequence[Path],
    environment: Mapping[str, str],
    *,
    folder: Path | None = None,
    stdin: str = "",
    timeout: float = 60,
) -> subprocess.CompletedProcess[str]:
    """Run a real program in `folder`, or replay its cached effects. A hung program is killed with status `HUNG`."""

    def ask() -> tuple[int, str, str]:
        try:
            done = subprocess.run(
                words, env=environment, cwd=folder, input=stdin.encode(), capture_output=True, timeout=timeout
            )
        except subprocess.TimeoutExpired:
            return HUNG, "", f"{words[0]} did not come to an end in {timeout} s"
        return done.returncode, done.stdout.decode(errors="replace"), done.stderr.decode(errors="replace")

    question = [list(words), dict(environment), str(folder), stdin]
    status, out, err = get_or_compute(words[0], question, places, ask)
    return subprocess.CompletedProcess(words, status, out, err)
