"""Find the learner on the roster to whom a file belongs, whatever system has named it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from unicodedata import normalize

from hasim.course.grading.file_names import is_own_name, match_lms_name, remove_own_names, split_words
from hasim.course.grading.roster import RosterEntry
from hasim.host_files import HIDDEN_FOLDER

MIN_STUDENT_NUMBER_DIGITS = 5
"""A file or folder that has such a number as its whole name is named after a login. A shorter one may be a year."""
MAX_NAME_WORDS, MAX_PATH_CHARACTERS = 12, 1_000


class OwnerIndex:
    """The ways in which a path can spell the name, login, or e-mail address of each learner."""

    def __init__(self, roster: Sequence[RosterEntry]) -> None:
        self._numbers = [entry.numbers for entry in roster]
        self._by_spelling: dict[str, set[int]] = defaultdict(set)
        self._by_student_number: dict[str, set[int]] = defaultdict(set)
        for index, entry in enumerate(roster):
            for spelling in _list_spellings(entry):
                if not spelling.isdigit():
                    self._by_spelling[spelling].add(index)
                elif len(spelling) >= MIN_STUDENT_NUMBER_DIGITS:
                    self._by_student_number[spelling].add(index)

    def find_owner(self, parts: Sequence[str]) -> int | None:
        """Return the index of the only learner who fits every name in the parts of a path, or else None."""
        found: list[set[int]] = []
        for position, part in enumerate(parts):
            if part == HIDDEN_FOLDER:
                break
            if system_found := self.match_system_name(part):
                found += system_found
                break  # The learner has chosen the rest of the path, which may name a partner.
            if position == 0 or not is_own_name(part):
                found += self._match_text(part)
        owners = set.intersection(*found) if found else set()
        return owners.pop() if len(owners) == 1 else None

    def match_system_name(self, part: str) -> list[set[int]]:
        """Return the learners for each name that Canvas or Moodle has put at the start of a file name."""
        match = match_lms_name(part[:MAX_PATH_CHARACTERS])
        return self._match_text(match[0]) if match else []

    def _match_text(self, text: str) -> list[set[int]]:
        """Return the learners who fit each name in a file name. Of overlapping names, the first and longest counts."""
        pieces = remove_own_names(text[:MAX_PATH_CHARACTERS]).split("/")
        if owners := self._by_student_number.get("".join(pieces).strip(" _-")):
            return [owners]
        return [owners for piece in pieces for owners in self._match_words(split_words(piece))]

    def _match_words(self, words: list[str]) -> Iterator[set[int]]:
        start = 0
        while start < len(words):
            ends = range(min(len(words), start + MAX_NAME_WORDS), start, -1)
            end = next((end for end in ends if "".join(words[start:end]) in self._by_spelling), None)
            if end is None:
                start += 1
                continue
            owners = self._by_spelling["".join(words[start:end])]
            # A number beside the name decides between namesakes, as in "1002 Bo Kim" and "kimbo_LATE_1002".
            leading = words[:1] if start == 1 else []
            following = [word for word in words[end : end + 2] if word != "late"][:1]
            numbered = {index for index in owners if self._numbers[index].intersection(leading + following)}
            yield numbered or owners
            start = end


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
        spellings |= {"".join(split_words(text)) for text in (login, login.partition("@")[0])}
    return spellings - {""}
