"""The token cursor, parse context and syntax error of the statement parser."""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from hasim.core.cib import Dialect, Element
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.parser.tokenizer import Token
from hasim.simulator.tools.crm.language.schema import CibSchema

_IDENTIFIER = re.compile(r"[a-z0-9_#$-][^=]*", re.I)
_RESOURCE = re.compile(r"[a-z_#$][^=]*", re.I)
_ID_SPEC = re.compile(r"(\$id-ref|\$id)=(.*)", re.I)
_INITIAL_ID = re.compile(r"\$id=(.*)", re.I)
_INITIAL_ID_COLON = re.compile(r"([\w-]+):")
_DESCRIPTION = re.compile(r"description=(.+)", re.I)


class StatementSyntaxError(Exception):
    """A syntax error in a statement. `word` is the offending word, or None at the end of the line."""

    def __init__(self, message: str, words: Sequence[Token], word: Token | None, context: str) -> None:
        self.word = word
        near = f" near <{word.text}>" if word is not None and word.text else ""
        place = f"syntax in {context}" if context else "syntax"
        line = " ".join(word.text for word in words)
        super().__init__(f"{place}: {message}{near} parsing '{line}'")


def _return_false(_: str) -> str:
    return ""


def _return_none(_: str) -> Element | None:
    return None


@dataclass
class ParseContext:
    """The information about the rest of the configuration that is needed to parse a statement."""

    schema: CibSchema = field(default_factory=CibSchema)
    messages: DiagnosticList = field(default_factory=DiagnosticList)
    node_names: tuple[str, ...] = ()
    find: Callable[[str], Element | None] = _return_none
    """A function that looks up a resource, constraint, set, or tag by ID."""
    tag_of: Callable[[str], str] = _return_false
    """A function that returns the XML tag of the object with a given ID, or an empty string if it is unknown."""
    exists: Callable[[str], bool] = bool
    """A function that returns whether an element with a given ID exists."""
    referenced: dict[str, str] = field(default_factory=dict)
    """Maps each ID used in an id-ref to the keyword before the reference."""
    dialect: Dialect = Dialect.V2_1
    """The dialect, which selects the crmsh version. In 1.1, an order constraint keeps its score."""
    strict: bool = False
    """Whether the statement was entered as a command, in which case properties and defaults must have values."""

    def normalize_role(self, role: str) -> str:
        """Normalize a role. Before schema 3.7, Promoted and Unpromoted become Master and Slave, with a warning."""
        older = {"Promoted": "Master", "Unpromoted": "Slave"}.get(role)
        if older is None or self.schema.promoted_names:
            return role
        self.messages.warning(
            f'Convert "{role}" to "{older}" since the current schema version is old and not upgraded yet. '
            'Please consider "crm configure upgrade force"'
        )
        return older

    def resolve(self, word: str, tag: str, id_ref: str) -> str:
        """Resolve an id-ref to an attribute set and record the reference. An object resolves to its first set."""
        self.referenced[id_ref] = word
        return self.resolve_set(tag, id_ref)

    def resolve_set(self, tag: str, id_ref: str) -> str:
        """Resolve an id-ref like `resolve`, but without recording the reference."""
        target = self.find(id_ref)
        sets = (
            [descendant for descendant in target.walk() if descendant is not target and descendant.tag == tag]
            if target
            else []
        )
        if len(sets) > 1:
            self.messages.warning(f"{id_ref} contains more than one {tag}, using first")
        if sets and sets[0].id:
            return sets[0].id
        if not self.exists(id_ref):
            self.messages.error(f"Reference not found: {id_ref}")
        return id_ref


class TokenCursor:
    """Reads the words of one statement from left to right, and raises StatementSyntaxError at an unexpected one."""

    def __init__(self, words: Sequence[Token], parse_context: ParseContext) -> None:
        self.words = list(words)
        self.position = 0
        self.context = parse_context

    @property
    def next(self) -> str | None:
        """The next word, or None at the end."""
        return self.words[self.position].text if self.position < len(self.words) else None

    @property
    def keyword(self) -> str:
        """The next word in lowercase, or an empty string at the end."""
        return (self.next or "").lower()

    @property
    def remaining(self) -> int:
        """The number of remaining words."""
        return len(self.words) - self.position

    def make_error(self, message: str, context: str | None = None) -> StatementSyntaxError:
        """Make a StatementSyntaxError at the next word, for the caller to raise."""
        word = self.words[self.position] if self.remaining else None
        return StatementSyntaxError(message, self.words, word, self.words[0].text if context is None else context)

    def expect_words(self, least: int) -> None:
        """Raise StatementSyntaxError if fewer than `least` words follow the keyword."""
        if len(self.words) < least + 1:
            raise self.make_error(f"Expected at least {least} arguments")

    def take(self) -> str:
        """Consume and return the next word."""
        if not self.remaining:
            raise self.make_error("Unexpected end of line")
        self.position += 1
        return self.words[self.position - 1].text

    def accept(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        """Consume the next word if it fully matches `pattern`. Otherwise, return None."""
        match = pattern.fullmatch(self.next) if self.next else None
        if match is not None:
            self.position += 1
        return match

    def accept_word(self, *words: str) -> str | None:
        """Consume the next word if it is one of `words`, ignoring case, and return it in lowercase."""
        if self.next is not None and self.keyword in words:
            self.position += 1
            return self.words[self.position - 1].text.lower()
        return None

    def expect(self, pattern: re.Pattern[str], otherwise: str) -> re.Match[str]:
        """Consume the next word, or raise StatementSyntaxError with the message `otherwise` if it does not match."""
        match = self.accept(pattern)
        if match is None:
            raise self.make_error(otherwise)
        return match

    def take_identifier(self) -> str:
        """Consume an identifier."""
        return self.expect(_IDENTIFIER, "Expected identifier")[0]

    def take_resource(self) -> str:
        """Consume a resource ID."""
        return self.expect(_RESOURCE, "Expected resource")[0]

    def take_id_spec(self) -> tuple[str, str] | None:
        """Consume ``$id=X`` or ``$id-ref=X``, and return ("id" or "id-ref", X)."""
        match = self.accept(_ID_SPEC)
        return (match[1][1:].lower(), match[2]) if match else None

    def take_initial_id(self) -> str | None:
        """Consume ``$id=X`` or ``X:`` before a node name or a set, and return X."""
        match = self.accept(_INITIAL_ID) or self.accept(_INITIAL_ID_COLON)
        return match[1] if match else None

    def take_description(self) -> dict[str, str]:
        """Consume an optional ``description=...``, and return it as a dictionary of attributes."""
        match = self.accept(_DESCRIPTION)
        return {"description": match[1]} if match else {}

    def take_last(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        """Consume the last word of the statement if it matches. Otherwise, return None."""
        match = pattern.fullmatch(self.words[-1].text)
        if match is not None:
            self.words.pop()
        return match

    def take_rest(self) -> list[Token]:
        """Consume all remaining words."""
        words = self.words[self.position :]
        self.position = len(self.words)
        return words
