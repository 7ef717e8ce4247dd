"""POSIX regular expressions with leftmost-longest matching in linear time.

A pattern is compiled to NFA instructions and run as a lazily built DFA. Only patterns with back references use
backtracking.

The callback `count` receives the amount of work done and can abort matching by raising an exception. Without it,
patterns with back references are rejected.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from hasim.util.execution_budget import get_cached, spend
from hasim.util.posix_regex_parser import (
    AWK,
    BASIC,
    EGREP,
    EXTENDED,
    PatternError,
    RegexInstruction,
    RegexSyntax,
    parse_pattern,
)

__all__ = [
    "AWK",
    "BASIC",
    "EGREP",
    "EXTENDED",
    "PatternError",
    "PosixRegex",
    "RegexMatch",
    "RegexSyntax",
    "compile_pattern",
    "compile_regex",
]

Count = Callable[[int], None]
_CHARACTERS_PER_STEP = 16
"""The number of characters that count as one step of work."""
_MAX_CACHED_STATES = 2_000
"""The number of cached DFA states above which the cache is cleared."""


def _ignore_work(work: int) -> None:
    """Do nothing. This is the default work counter, since matching without back references takes linear time."""


@dataclass(frozen=True, slots=True)
class RegexMatch:
    """A match in a text.

    `spans` holds the start and end of the whole match and then of each group. Unmatched groups have -1.
    """

    text: str
    spans: tuple[int, ...]

    @property
    def start(self) -> int:
        """The position at which the match starts."""
        return self.spans[0]

    @property
    def end(self) -> int:
        """The position at which the match ends."""
        return self.spans[1]

    def group(self, number: int = 0) -> str:
        """Return the text that a group matched, or "" if it did not participate. Group 0 is the whole match."""
        start, end = self.spans[2 * number : 2 * number + 2]
        return self.text[start:end] if start >= 0 else ""

    def groups(self) -> tuple[str, ...]:
        """Return the texts of the whole match and of each group."""
        return tuple(self.group(number) for number in range(len(self.spans) // 2))


def compile_pattern(
    text: str, grammar: RegexSyntax = EXTENDED, *, ignore_case: bool = False, count: Count = _ignore_work
) -> PosixRegex:
    """Compile a regular expression; raise PatternError, with the C library's message, if it is invalid.

    >>> compile_pattern("^(web|db)-([0-9]+)$").search("db-12").groups()
    ('db-12', 'db', '12')
    """
    steps, groups = parse_pattern(text, grammar, ignore_case)
    if count is _ignore_work and any(step.back for step in steps):
        raise PatternError("Invalid back reference")
    count(len(steps))
    plain = text if text and not ignore_case and not set(text) & set(r"\[].*^$+?{}|()") else ""
    return PosixRegex(steps, groups, plain, count)


class PosixRegex:
    """A compiled regular expression; `groups` is the number of its groups."""

    def __init__(self, steps: tuple[RegexInstruction, ...], groups: int, plain: str, count: Count) -> None:
        self.groups = groups
        self._steps = steps
        self._plain = plain
        self._count = count
        self._refers = any(step.back for step in steps)
        self._anywhere = _Automaton(steps, count, anywhere=True)
        self._here = _Automaton(steps, count, anywhere=False)
        self._transitions: dict[tuple[int, tuple[str, str]], tuple[tuple[int, frozenset[int]], ...]] = {}

    def is_found_in(self, text: str) -> bool:
        """Return whether the pattern matches anywhere in the text."""
        if self._plain or self._refers:
            return self.search(text) is not None
        return next(self._anywhere.ends(text, 0), None) is not None

    def find_ends(self, text: str, start: int = 0) -> Iterator[int]:
        """Return the ends of all matches that start at `start`, the shortest first."""
        if self._refers:
            return iter(sorted({match.end for match in self._try_paths(text, start)}))
        return self._here.ends(text, start)

    def is_full_match(self, text: str, start: int = 0) -> bool:
        """Return whether the pattern matches the text from `start` to its end."""
        return any(end == len(text) for end in self.find_ends(text, start))

    def search(self, text: str, start: int = 0) -> RegexMatch | None:
        """Return the first match that starts at `start` or later, or None."""
        if start > len(text):
            return None
        if self._plain:
            self._count(1 + (len(text) - start) // _CHARACTERS_PER_STEP)
            place = text.find(self._plain, start)
            return RegexMatch(text, (place, place + len(self._plain))) if place >= 0 else None
        if self._refers:
            for place in range(start, len(text) + 1):
                match = max(self._try_paths(text, place), key=lambda match: match.end, default=None)
                if match is not None:
                    return match
            return None
        if next(self._anywhere.ends(text, start), None) is None:
            return None
        self._count((len(text) - start) // _CHARACTERS_PER_STEP)
        for place in range(start, len(text) + 1):
            end = self._here.longest(text, place)
            if end >= 0:
                return RegexMatch(text, self._marks(text, place, end) if self.groups else (place, end))
        return None

    def find_all(self, text: str) -> Iterator[RegexMatch]:
        """Yield all non-overlapping matches, skipping an empty match that directly follows another match."""
        place, last = 0, -1
        while place <= len(text):
            match = self.search(text, place)
            if match is None:
                return
            place = match.end + (match.start == match.end)
            if match.start == match.end == last:
                continue
            last = match.end
            yield match

    def replace(self, text: str, replacement: Callable[[RegexMatch], str], most: int = 0) -> tuple[str, int]:
        """Replace up to `most` matches (0 for all); return the new text and the number of replacements."""
        pieces, place, done = [], 0, 0
        for match in self.find_all(text):
            pieces += [text[place : match.start], replacement(match)]
            place, done = match.end, done + 1
            if done == most:
                break
        return "".join([*pieces, text[place:]]), done

    def _marks(self, text: str, start: int, end: int) -> tuple[int, ...]:
        """Return the spans of the whole match from `start` to `end` and of its groups, with greedy repetitions."""
        threads: dict[int, tuple[int, ...]] = {}
        self._follow(threads, 0, (-1,) * (2 * self.groups + 2), text, start)
        for place in range(start, end):
            self._count(len(threads))
            sign = text[place]
            onward: dict[int, tuple[int, ...]] = {}
            for number, marks in threads.items():
                takes = self._steps[number].takes if number < len(self._steps) else None
                if takes is not None and takes(sign):
                    self._follow(onward, number + 1, marks, text, place + 1)
            threads = onward
        return threads[len(self._steps)]

    def _follow(
        self, threads: dict[int, tuple[int, ...]], number: int, marks: tuple[int, ...], text: str, place: int
    ) -> None:
        """Add the unvisited instructions in the epsilon closure of an instruction."""
        edges = _classify_character(text, place), "" if place == len(text) else "w" if _is_word(text[place]) else "-"
        transitions = self._transitions.get((number, edges))
        if transitions is None:
            transitions = self._transitions[number, edges] = self._reached(number, edges)
        for target, changed in transitions:
            if target not in threads:
                threads[target] = tuple(place if n in changed else m for n, m in enumerate(marks)) if changed else marks

    def _reached(self, number: int, edges: tuple[str, str]) -> tuple[tuple[int, frozenset[int]], ...]:
        """Return the epsilon closure in order of preference, with the group marks set along each path.

        `edges` are the character classes before and after the position.
        """
        closure: dict[int, frozenset[int]] = {}
        seen: set[int] = set()
        waiting = [(number, frozenset[int]())]
        while waiting:
            number, changed = waiting.pop()
            if number in seen:
                continue
            seen.add(number)
            step = self._steps[number] if number < len(self._steps) else None
            if step is None or step.takes is not None:
                closure[number] = changed
            elif step.targets:
                waiting += [(number + target, changed) for target in reversed(step.targets)]
            elif step.mark >= 0:
                waiting.append((number + 1, changed | {step.mark}))
            elif _is_anchor_match(step.edge, *edges):
                waiting.append((number + 1, changed))
        self._count(len(seen))
        return tuple(closure.items())

    def _try_paths(self, text: str, start: int) -> Iterator[RegexMatch]:
        """Find all matches at `start` by backtracking, greediest first."""
        waiting = [(0, start, (-1,) * (2 * self.groups + 2))]
        seen = set()
        while waiting:
            self._count(1)
            number, place, marks = state = waiting.pop()
            if number == len(self._steps):
                yield RegexMatch(text, marks)
                continue
            if state in seen:
                continue
            seen.add(state)
            step = self._steps[number]
            if step.targets:
                waiting += [(number + target, place, marks) for target in reversed(step.targets)]
            elif step.mark >= 0:
                waiting.append((number + 1, place, (*marks[: step.mark], place, *marks[step.mark + 1 :])))
            elif step.back:
                wanted = text[marks[2 * step.back] : marks[2 * step.back + 1]]
                if marks[2 * step.back + 1] >= 0 and text.startswith(wanted, place):
                    waiting.append((number + 1, place + len(wanted), marks))
            elif step.takes is None:
                if _is_anchor_match(
                    step.edge, _classify_character(text, place), _classify_character(text[place : place + 1], 1)
                ):
                    waiting.append((number + 1, place, marks))
            elif place < len(text) and step.takes(text[place]):
                waiting.append((number + 1, place + 1, marks))


_FIRST = frozenset((0,))


class _State:
    """A DFA state, consisting of the active instructions and the class of the preceding character.

    `onward` maps the next character ("" at the end of the text) to a pair of (match ends here, next state).
    """

    __slots__ = ("before", "kernel", "onward")

    def __init__(self, kernel: frozenset[int], before: str) -> None:
        self.kernel = kernel
        self.before = before
        self.onward: dict[str, tuple[bool, _State | None]] = {}


class _Automaton:
    """A lazily built DFA. With `anywhere`, a match may start at any position."""

    def __init__(self, steps: tuple[RegexInstruction, ...], count: Count, *, anywhere: bool) -> None:
        self._steps = steps
        self._count = count
        self._anywhere = anywhere
        self._states: dict[tuple[frozenset[int], str], _State] = {}

    def ends(self, text: str, start: int) -> Iterator[int]:
        """Return the end positions of the matches that start at `start` (or later, with `anywhere`)."""
        state = self._state(_FIRST, _classify_character(text, start))
        place = start
        while place <= len(text):
            self._count(1)
            for sign in text[place : place + _CHARACTERS_PER_STEP] or ("",):
                ends, following = state.onward.get(sign) or self._advance(state, sign)
                if ends:
                    yield place
                if following is None:
                    return
                state = following
                place += 1

    def longest(self, text: str, start: int) -> int:
        """Return the end of the longest match at `start`, or -1."""
        state = self._state(_FIRST, _classify_character(text, start))
        sign = text[start : start + 1]
        ends, following = state.onward.get(sign) or self._advance(state, sign)
        if following is None:
            return start if ends else -1
        return max(self.ends(text, start), default=-1)

    def _state(self, kernel: frozenset[int], before: str) -> _State:
        state = self._states.get((kernel, before))
        if state is None:
            if len(self._states) >= _MAX_CACHED_STATES:
                self._states.clear()
            state = self._states[kernel, before] = _State(kernel, before)
        return state

    def _advance(self, state: _State, sign: str) -> tuple[bool, _State | None]:
        """Compute and cache the transition from a state on a character."""
        behind = _classify_character(sign, 1)
        reached: set[int] = set()
        waiting = list(state.kernel)
        while waiting:
            number = waiting.pop()
            if number in reached:
                continue
            reached.add(number)
            step = self._steps[number] if number < len(self._steps) else None
            if step is None or step.takes is not None:
                continue
            if step.targets:
                waiting += [number + target for target in step.targets]
            elif step.mark >= 0 or _is_anchor_match(step.edge, state.before, behind):
                waiting.append(number + 1)
        self._count(len(reached))
        ends = len(self._steps) in reached
        reached.discard(len(self._steps))
        takers = ((number, self._steps[number].takes) for number in reached) if sign else ()
        kernel = {number + 1 for number, takes in takers if takes is not None and takes(sign)}
        if self._anywhere and sign:
            kernel.add(0)
        following = self._state(frozenset(kernel), behind) if kernel else None
        state.onward[sign] = ends, following
        return ends, following


def _is_word(sign: str) -> bool:
    return sign.isalnum() or sign == "_"


def _classify_character(text: str, place: int) -> str:
    """Classify the character before a position as "w" (word character), "-" (any other character), or "" (none)."""
    if place <= 0 or not text:
        return ""
    return "w" if _is_word(text[place - 1]) else "-"


def _is_anchor_match(edge: str, before: str, behind: str) -> bool:
    r"""Return whether an anchor matches between two character classes.

    `edge` is ``^`` or ``$``, or the letter of ``\b``, ``\B``, ``\<`` or ``\>``.
    """
    if edge in "^$":
        return (before if edge == "^" else behind) == ""
    left, right = before == "w", behind == "w"
    return {"b": left != right, "B": left == right, "<": right and not left, ">": left and not right}[edge]


def compile_regex(text: str, grammar: RegexSyntax, *, ignore_case: bool = False) -> PosixRegex:
    """Compile a regular expression whose work is charged to the input's budget. Raises PatternError."""
    return get_cached(
        (text, grammar, ignore_case),
        lambda: compile_pattern(text, grammar, ignore_case=ignore_case, count=spend),
    )
