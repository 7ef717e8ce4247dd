"""The syntax of a lesson source, which is MyST Markdown.

Each directive is a cell, and so is the text between two directives or ``+++`` breaks. A target such as ``(kill)=``
names the next cell. A break with tags, such as ``+++ ja`` or ``+++ pcs``, starts another version of the previous cell.
"""

import re
import tomllib
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Final

from markdown_it import MarkdownIt
from markdown_it.token import Token
from mdit_py_plugins.myst_blocks import myst_block_plugin

from hasim.core.cib import CibError, Unsupported
from hasim.course.authoring.toml_lines import explain_syntax_error, find_line_index, find_text_index
from hasim.course.errors import KeyPath, TableError, describe_unknown
from hasim.course.variants import TOOLS
from hasim.i18n import LANGUAGES

TEXT: Final = "text"
ACTIVITY_KINDS: Final = ("task", "question")
CODE_KINDS: Final = ("run", "write", "fault", "code-cell")
DIRECTIVES: Final = {
    "lesson": ("", "", ()),
    "run": ("NODE...", r".+", ("predict",)),
    "write": ("NODE... PATH", r".+ .+", ("predict",)),
    "fault": ("KIND", r"[\w-]+", ("predict",)),
    "code-cell": ("python", r"(i?python3?)?", ("predict",)),
    "task": ("NAME", r"[\w-]+(/[\w-]+)?", ("hidden", "stamp")),
    "question": ("NAME", r"[\w-]+(/[\w-]+)?", ("hidden", "stamp")),
    "demo": ("[NAME]", r"[\w-]*", ("stamp",)),
}
"""The usage of each directive's argument, its pattern, and the directive's options."""
_DIRECTIVE = re.compile(r"\s*\{([^}]*)\}(.*)")
_OPTION = re.compile(r":([\w-]+):(.*)")
_PROMPT = re.compile(r"(?:\[\w+@[^\]]+\]|[\w@:~/().-]+|\w+:\S+ )[#$](?= )|\$(?= )")
_QUOTED_NAME = re.compile(r"(?<!\w)'([^'\n]+)'")
_SPAN = re.compile(r"(?:(`[^`\n]+`)|\[((?:[^\[\]]|\[[^\[\]]*\])*)\])\{\.(crm|pcs)\}")


class SourceError(Exception):
    """A mistake at a line of a lesson source, or of the `file` in a folder of incidents."""

    def __init__(self, line: int, reason: object, file: str = "") -> None:
        super().__init__(str(reason))
        self.line = line
        self.file = file


@dataclass(frozen=True, slots=True)
class Tags:
    """The words after the ``+++`` at `line`. An empty language or tool stands for the lesson's first."""

    lang: str = ""
    tools: str = ""
    stamp: str = field(default="", compare=False)
    line: int = field(default=0, compare=False)

    def __str__(self) -> str:
        return " ".join(filter(None, ["+++", self.lang, self.tools, self.stamp]))


@dataclass(frozen=True, slots=True)
class Block:
    """One version of a cell: a text, or a directive. It starts at `line`."""

    kind: str
    body: str
    argument: str = ""
    options: dict[str, str] = field(default_factory=dict)
    tags: Tags = field(default_factory=Tags)
    line: int = field(default=1, compare=False)
    body_line: int = field(default=1, compare=False)
    file: str = ""

    def parse_table(self) -> dict[str, Any]:
        """Parse the body as TOML."""
        try:
            return tomllib.loads(self.body + "\n")
        except tomllib.TOMLDecodeError as error:
            index, reason = explain_syntax_error(self.body, error)
            raise SourceError(self.body_line + index, f"invalid TOML: {reason}", self.file) from None

    @contextmanager
    def locate_errors(self, *prefix: str | int) -> Iterator[None]:
        """Convert an error in the block's table, or in its part at `prefix`, to a `SourceError` at the key's line."""
        try:
            yield
        except (ValueError, CibError, Unsupported) as error:
            path: KeyPath = ()
            quote = ""
            if isinstance(error, TableError):
                path = error.path
                quote = error.quote
            # In a message such as "unknown node 'nod1'", the name helps to find the line.
            quoted_name = _QUOTED_NAME.search(str(error))
            name = quoted_name[1] if quoted_name else ""
            raise SourceError(self.find_line((*prefix, *path), quote, name), error, self.file) from None

    def find_line(self, path: KeyPath = (), quote: str = "", name: str = "") -> int:
        """Return the number of the line at a key path that resembles `quote` or has `name`, or else the first line."""
        if quote.startswith("%%predict"):
            return self.line + 1  # The magic comes from the :predict: option, directly below the opening line.
        lines = self.body.split("\n")
        if path:
            index = find_line_index(self.body, path, quote, name)
        elif self.kind == "code-cell":
            index = find_text_index(lines, quote, name)
        # The recorded code of the other cells is generated, so only a command or a name can be found in the source.
        elif self.kind == "run":
            index = find_text_index(lines, quote=quote)
        elif self.kind == "fault":
            index = find_text_index(lines, name=name)
        else:
            index = None
        return self.line if index is None else self.body_line + index


@dataclass(slots=True)
class SourceCell:
    """The versions of a cell, of which the first has no tags, and the ID that a target gives it, if any."""

    versions: list[Block]
    label: str = ""

    @property
    def original(self) -> Block:
        """The version for the lesson's first language and tool."""
        return self.versions[0]

    def select_version(self, tags: Tags) -> Block:
        """Return the version for a language and a tool. Only text needs a translation."""
        # An empty tag stands for the lesson's first tool or language, whose version is the fallback.
        has_tool_version = any(block.tags.tools == tags.tools for block in self.versions)
        tools = tags.tools if has_tool_version else ""
        by_lang = {block.tags.lang: block for block in self.versions if block.tags.tools == tools}
        first_version = next(iter(by_lang.values()))
        block = by_lang.get(tags.lang, first_version)
        if block.kind == TEXT and block.tags.lang != tags.lang:
            raise SourceError(block.line, f'this text is not translated; add a "{Tags(tags.lang, tools)}" version')
        return block


def select_spans(text: str, tools: str) -> str:
    """Keep the spans of a text that are for one tool, and drop those for the other.

    >>> select_spans("Run `crm status`{.crm}`pcs status`{.pcs}[ as root]{.pcs}.", "pcs")
    'Run `pcs status` as root.'
    """

    def replace_span(match: re.Match[str]) -> str:
        code, prose, span_tools = match.groups()
        if span_tools != tools:
            return ""
        return code or prose

    return _SPAN.sub(replace_span, text).strip("\n")


def parse_source(text: str) -> list[SourceCell]:
    """Split a lesson source into cells, or raise SourceError."""
    if text.startswith("---\n"):
        raise SourceError(1, "put the settings in a ```{lesson} block instead of front matter")
    cells: list[SourceCell] = []
    # The label and the tags that wait for the next block. Empty tags mean that it starts a new cell.
    label = ""
    tags = Tags()
    # The extra break at the end reveals tags that nothing follows.
    for part in (*_split_parts(text), Tags()):
        has_pending_tags = tags != Tags()
        if has_pending_tags and not isinstance(part, Block):
            raise SourceError(tags.line, f'"{tags}" must be followed by text or a directive')
        if isinstance(part, str):  # A target, which names the next cell.
            label = part
        elif isinstance(part, Tags):  # A break.
            tags = part
        elif not has_pending_tags:  # A block that starts a new cell.
            cells.append(SourceCell([part], label))
            label = ""
        elif not cells or not _can_share_cell(part, cells[-1].original):
            raise SourceError(tags.line, f'"{tags}" must be between two texts, two code cells, or two activities')
        elif any(block.tags == tags for block in cells[-1].versions):
            raise SourceError(tags.line, f'this cell already has a "{tags}" version; start a new cell with "+++"')
        else:  # Another version of the previous cell.
            cells[-1].versions.append(replace(part, tags=tags))
            tags = Tags()
    return cells


def _can_share_cell(block: Block, other: Block) -> bool:
    """Return whether two blocks can be versions of one cell."""
    for kinds in ((TEXT,), CODE_KINDS, ACTIVITY_KINDS):
        if block.kind in kinds:
            return other.kind in kinds
    return False


def _split_parts(text: str) -> Iterator[Block | Tags | str]:
    """Yield the blocks, breaks, and target names of a source in order.

    A block is a text or a fenced directive, a break is a line such as ``+++ ja``, and a target is ``(name)=``.
    """
    lines = text.split("\n")
    text_start = 0
    # An HTML block would swallow a break on the line below it.
    for token in MarkdownIt().use(myst_block_plugin).disable(["inline", "html_block"]).parse(text):
        # `map` is a token's range of line indexes. Closing tokens have none.
        if token.map is None:
            continue
        first, end = token.map
        line = first + 1
        directive = None
        if token.type == "fence":
            directive = _DIRECTIVE.match(token.info)
            _check_fence(token, line, lines[line:end])
        is_nested = token.level > 0
        if directive and is_nested:
            raise SourceError(line, "a directive cannot be inside a list or a quotation")
        # Ordinary Markdown accumulates from `text_start` until a directive, a break, or a target ends it.
        if is_nested or not (directive or token.type.startswith("myst_")):
            continue
        if token.type == "myst_line_comment":
            lines[first:end] = [""] * (end - first)  # Blank lines keep the numbers of the later ones.
            continue
        yield from _parse_text(lines[text_start:first], text_start + 1)
        text_start = end
        if directive:
            kind, argument = directive.groups()
            yield from _parse_directive(kind, argument.strip(), token.content, line)
        elif token.type == "myst_block_break":
            yield _parse_tags(token.content, line)
        elif re.fullmatch(r"[\w-]{1,64}", token.content, re.ASCII):  # A target.
            yield token.content
        else:
            raise SourceError(line, "a cell ID consists of up to 64 ASCII letters, digits, hyphens, and underscores")
    yield from _parse_text(lines[text_start:], text_start + 1)


def _check_fence(token: Token, line: int, rest: Sequence[str]) -> None:
    """Reject the mistakes that would show a directive, and perhaps its solution, as text.

    `token` is a fenced block that opens at `line`, and `rest` has its other lines. ``token.markup`` is the opening
    backticks, and ``token.info`` is the text after them, such as "{run} node1".
    """
    is_closed = rest and token.markup in rest[-1]
    swallows_directive = any(text.startswith(token.markup + "{") for text in rest)
    if not is_closed or swallows_directive:
        raise SourceError(line, f"this block has no closing {token.markup}")
    name = token.info.strip().partition(" ")[0].strip("{}")
    if name in DIRECTIVES and not _DIRECTIVE.match(token.info):
        raise SourceError(line, f"a directive needs braces: {token.markup}{{{name}}}")


def _parse_text(lines: Sequence[str], line: int) -> Iterator[Block]:
    """Yield `lines`, which start at line number `line`, as one trimmed text block. Yield nothing if all are blank."""
    for number, text in enumerate(lines, line):
        if re.match(r"\s*(:::+|``)\{", text):  # Such as ":::{run}", or a fence with only two backticks.
            raise SourceError(number, "a directive starts with three backticks")
    filled = [index for index, text in enumerate(lines) if text.strip()]
    if filled:
        first = filled[0]
        last = filled[-1]
        yield Block(TEXT, "\n".join(lines[first : last + 1]), line=line + first, body_line=line + first)


def _parse_tags(text: str, line: int) -> Tags:
    """Parse the words after ``+++``, each of which is a language, a tool, or a stamp."""
    tags = Tags(line=line)
    for word in text.split():
        if word in LANGUAGES:
            tags = replace(tags, lang=word)
        elif word in TOOLS:
            tags = replace(tags, tools=word)
        elif re.fullmatch("[0-9a-f]{8}", word):
            tags = replace(tags, stamp=word)
        else:
            raise SourceError(line, describe_unknown("language or tool", word, [*LANGUAGES, *TOOLS]))
    return tags


def _parse_directive(kind: str, argument: str, content: str, line: int) -> Iterator[Block | Tags]:
    """Yield the block of a directive. One with code can have further versions, each after its tags.

    For a block that opens with ``{run} node1`` at `line`, `kind` is "run" and `argument` is "node1".
    """
    if kind not in DIRECTIVES:
        raise SourceError(line, describe_unknown("directive", kind, DIRECTIVES))
    usage, pattern, valid_options = DIRECTIVES[kind]
    if not re.fullmatch(pattern, argument, re.ASCII):
        raise SourceError(line, f"expected ```{{{kind}}} {usage}".rstrip())

    lines = content.split("\n")
    options = _parse_options(lines, valid_options, line + 1)
    option_count = len(options)  # Each option takes one line.
    body = "\n".join(lines[option_count:])
    body_line = line + 1 + option_count

    # In code, each "+++ TAGS" line starts another version. The split keeps those lines as parts.
    parts = [body]
    if kind in CODE_KINDS:
        parts = re.split(r"(?m)^(\+\+\+ [\w ]+\n)", body)
    for part in parts:
        if re.fullmatch(r"\+\+\+ [\w ]+\n", part):
            yield _parse_tags(part.lstrip("+"), body_line)
        else:
            blank_lines = len(part) - len(part.lstrip("\n"))
            if kind == "run":
                _reject_prompt(part.strip(), body_line + blank_lines)
            yield Block(kind, part.strip("\n"), argument, options, line=line, body_line=body_line + blank_lines)
        body_line += part.count("\n")


def _parse_options(lines: Sequence[str], valid_options: Sequence[str], line: int) -> dict[str, str]:
    """Parse the ``:name: value`` lines at the top of a directive's content, which starts at `line`."""
    options: dict[str, str] = {}
    while option := _OPTION.fullmatch(lines[0]):
        name, value = option.groups()
        if name not in valid_options:
            raise SourceError(line, describe_unknown("option", name, valid_options))
        if name in options:
            raise SourceError(line, f"the option {name!r} is given twice")
        options[name] = value.strip()
        lines = lines[1:]
        line += 1

    for number, text in enumerate(lines, line):
        misplaced = _OPTION.fullmatch(text.strip())
        if misplaced and misplaced[1] in valid_options:
            raise SourceError(number, f"put :{misplaced[1]}: directly below the line that opens the block, unindented")
    return options


def _reject_prompt(commands: str, line: int) -> None:
    """Reject commands that were pasted with their prompt. Later lines may be the text of a here-document."""
    if prompt := _PROMPT.match(commands):
        raise SourceError(line, f"remove the prompt {prompt[0]!r}; a {{run}} block has only the commands")
    if all(text.startswith("#") for text in commands.split("\n") if text) and commands:
        raise SourceError(line, "this block has only comments; if '#' is a prompt, remove it")


def format_source(cells: Sequence[SourceCell]) -> str:
    """Return a source that parses to the given cells."""
    paragraphs = []
    for index, cell in enumerate(cells):
        first, *others = _merge_code_versions(cell.versions)
        follows_text = index > 0 and first.kind == cells[index - 1].original.kind == TEXT
        if cell.label:
            head = f"({cell.label})=\n"
        elif follows_text:  # Without a break, the two texts would be parsed as one cell.
            head = "+++\n"
        else:
            head = ""
        paragraphs.append(head + _format_block(first))
        paragraphs += [f"{block.tags}\n{_format_block(block)}" for block in others]
    return "\n\n".join(paragraphs) + "\n"


def _merge_code_versions(versions: list[Block]) -> list[Block]:
    """Merge the versions of a cell into one directive if they are code and differ only in their bodies."""
    first, *others = versions
    if first.kind not in CODE_KINDS:
        return versions
    body = first.body
    for block in others:
        if replace(block, body=first.body, tags=Tags()) != first:
            return versions
        body += f"\n{block.tags}\n{block.body}"
    return [replace(first, body=body)]


def _format_block(block: Block) -> str:
    if block.kind == TEXT:
        return block.body
    fence = max(["``", *re.findall("`{3,}", block.body)]) + "`"  # It is longer than any fence in the body.
    opening = f"{fence}{{{block.kind}}} {block.argument}".rstrip()
    options = [f":{key}: {value}".rstrip() for key, value in block.options.items()]
    return "\n".join(filter(None, [opening, *options, block.body, fence]))
