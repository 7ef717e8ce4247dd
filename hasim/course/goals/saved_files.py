"""Check a file that a task asks for, and say whether its content or only its place or length is wrong."""

import re
from collections.abc import Iterator
from posixpath import basename

from hasim.i18n import translate
from hasim.session import Session

_OWN_FOLDERS = re.compile(r"/(root|home|tmp|var/tmp)/|/[^/]+$")
"""Where a learner may have put a file by mistake."""


def describe_saved_file(
    session: Session, lang: str, path: str, node: str, pattern: str = "", max_lines: float = 0
) -> str:
    """Say what is wrong with a file that must have a line that matches `pattern`, or return ""."""
    file = session.world.machines[node].find_file(path)
    if file is None:
        for other_node, other_path, content in _iter_new_files(session):
            if basename(other_path) == basename(path) or (pattern and re.search(pattern, content, re.MULTILINE)):
                places = {"path": path, "node": node, "other_path": other_path, "other_node": other_node}
                return translate("condition.file.elsewhere", lang, **places)
        return translate("condition.file.missing", lang, path=path, node=node)
    content = str(file.content)
    if not content.strip():
        return translate("condition.file.empty", lang, path=path, node=node)
    if not re.search(pattern, content, re.MULTILINE):
        return translate("condition.file.no_match", lang, path=path)
    line_count = len(content.splitlines())
    if max_lines and line_count > max_lines:
        return translate("condition.file.too_long", lang, path=path, lines=line_count, limit=int(max_lines))
    return ""


def _iter_new_files(session: Session) -> Iterator[tuple[str, str, str]]:
    """Yield the node, the path, and the content of each file that the learner has created during the task."""
    for node in session.nodes:
        initial = session.replay.initial_world.machines[node].files.entries
        for path, entry in session.world.machines[node].files.entries.items():
            if _OWN_FOLDERS.match(path) and path not in initial and not basename(path).startswith("."):
                yield node, path, str(entry.content)
