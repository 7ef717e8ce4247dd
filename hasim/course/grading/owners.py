"""Find the learners on the roster to whom a file belongs, whatever system has named it."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from unicodedata import normalize

from hasim.course.grading.file_names import (
    BLACKBOARD_NAME,
    MOODLE,
    MOODLE_NAME,
    get_system,
    is_own_name,
    match_lms_name,
    remove_own_names,
    split_words,
)
from hasim.course.grading.roster import RosterEntry
from hasim.host_files import HIDDEN_FOLDER

MAX_NAME_WORDS, MAX_PATH_CHARACTERS = 12, 1_000
_STUDENT_NUMBER = re.compile(r"(?<![a-z\d])\d{5,}(?![a-z\d])")
"""A shorter number may be a year. Japanese has no space between a number and a word."""


class OwnerIndex:
    """The ways in which a path can spell the name, login, or e-mail address of each learner."""

    def __init__(self, roster: Sequence[RosterEntry]) -> None:
        self._roster = roster
        self._users = {entry.user for entry in roster}
        self._by_spelling: dict[str, set[int]] = defaultdict(set)
        self._by_group: dict[str, set[int]] = defaultdict(set)
        for index, entry in enumerate(roster):
            self._by_group[_join_words(entry.group)].add(index)
            for spelling in _list_spellings(entry):
                self._by_spelling[spelling].add(index)
        self._by_group.pop("", None)

    def find_owners(self, parts: Sequence[str], *, is_folder: bool = False) -> frozenset[int]:
        """Return the only learner who fits every name in the parts of a path, the members of a group, or nobody."""
        found: list[set[int]] = []
        members: set[int] = set()
        for position, part in enumerate(parts):
            if part == HIDDEN_FOLDER:
                break
            is_file = position == len(parts) - 1 and not is_folder
            if (system_found := self.match_system_name(part, is_file=is_file)) is not None:
                found += system_found
                members = self._find_members(part)
                break  # The learner has chosen the rest of the path, which may name a partner.
            if position == 0 or not is_own_name(part):
                found += self._match_text(part) + self._match_numbers(part)
        owners = set.intersection(*found) if found else set()
        return frozenset(owners if len(owners) == 1 else members)

    def match_system_name(self, part: str, *, is_file: bool = False) -> list[set[int]] | None:
        """Return the learners for each name that a system has put at the start of a file name, or None if none has.

        The list is empty for a group, and for a user who is not on the roster.
        """
        if match := BLACKBOARD_NAME.match(part[:MAX_PATH_CHARACTERS]):
            pieces = match["name"].split("_")
            usernames = (_join_words("".join(pieces[start:])) for start in range(1, len(pieces)))
            return [self._by_spelling[name] for name in usernames if name in self._by_spelling][:1]
        if not (match := match_lms_name(part[:MAX_PATH_CHARACTERS])):
            return None
        system = get_system(match)
        user = system, match["id"]
        # The system's own numbers are no student numbers.
        found = self._match_text(match[0]) + self._match_numbers(match["name"])
        is_export = self._roster[0].user[0] == system
        # People also choose names that look like Canvas's, such as "lesson_1_2027_lee" and "week_20270002_1_final".
        is_plausible = is_file and len(match["id"]) > 1 and not (is_export and self._match_numbers(match["id"]))
        if not (found or system == MOODLE or user in self._users or is_plausible):
            return None
        if is_export:
            return [own for each in found if (own := {index for index in each if self._roster[index].user == user})]
        return found

    def is_other_user(self, name: str, *, is_file: bool) -> bool:
        """Return whether the system that has exported the roster has named a file after a user who is not on it."""
        match = match_lms_name(name[:MAX_PATH_CHARACTERS])
        if not match or not match["id"] or self.match_system_name(name, is_file=is_file) is None:
            return False
        system = get_system(match)
        # If learners hand in as groups, the number is that of a group.
        return self._roster[0].user[0] == system and (system, match["id"]) not in self._users and not self._by_group

    def _find_members(self, part: str) -> set[int]:
        """Return the members of the only group after which Moodle may have named a file or folder."""
        match = MOODLE_NAME.match(part[:MAX_PATH_CHARACTERS])
        members = self._by_group.get(_join_words(match["name"]), set()) if match else set()
        return members if len({self._roster[index].group for index in members}) == 1 else set()

    def _match_text(self, text: str) -> list[set[int]]:
        """Return the learners who fit each name in a file name. Of overlapping names, the first and longest counts."""
        pieces = remove_own_names(text[:MAX_PATH_CHARACTERS]).split("/")
        return [owners for piece in pieces for owners in self._match_words(split_words(piece))]

    def _match_numbers(self, text: str) -> list[set[int]]:
        """Return the learners who have each student number in a file name."""
        numbers = _STUDENT_NUMBER.findall(" ".join(split_words(text[:MAX_PATH_CHARACTERS])))
        return [self._by_spelling[number] for number in numbers if number in self._by_spelling]

    def _match_words(self, words: list[str]) -> Iterator[set[int]]:
        start = 0
        while start < len(words):
            for end in range(min(len(words), start + MAX_NAME_WORDS), start, -1):
                spelling = "".join(words[start:end])
                if spelling in self._by_spelling and not spelling.isdigit():
                    break
            else:
                start += 1
                continue
            owners = self._by_spelling[spelling]
            # A number beside the name decides between namesakes, as in "1002 Bo Kim" and "kimbo_LATE_1002".
            leading = words[:1] if start == 1 else []
            following = [word for word in words[end : end + 2] if word != "late"][:1]
            numbered = {index for index in owners if self._roster[index].numbers.intersection(leading + following)}
            yield numbered or owners
            start = end


def _join_words(text: str) -> str:
    return "".join(split_words(text))


def _list_spellings(entry: RosterEntry) -> set[str]:
    """Return the spellings without separators. Either name may come first: "Lee, Ann" gives "leeann" and "annlee"."""
    spellings = set()
    names = set(entry.names)
    for name in entry.names:
        # A zip archive from Windows does not declare its encoding, and "Jörg" in cp437 is also valid cp932.
        with suppress(UnicodeError):
            names.add(normalize("NFC", name).encode("cp437").decode("cp932"))
    for name in names:
        words = split_words(name)[:MAX_NAME_WORDS]
        spellings |= {"".join(words[start:] + words[:start]) for start in range(len(words))}
    for login in entry.logins:
        spellings |= {_join_words(login), _join_words(login.partition("@")[0])}
    return spellings - {""}
