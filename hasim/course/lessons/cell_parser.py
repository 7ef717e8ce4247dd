"""Read the text of a cell as data: the function that it calls, with literal arguments.

A notebook is untrusted, so whatever hasim does with a cell by itself starts from these values, and never from its code.
"""

import ast
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from hasim.replay.log.verbs import get_actions

CARD_FUNCTIONS: Final = ("exercise", "incident", "on_call", "your_turn")
"""The functions of `hasim.lab` that open a task by its ID."""
PAGE_FUNCTIONS: Final = ("demo", "open_playground", "practice", "short_test", "show_progress", "start_lesson")
"""The functions of `hasim.lab` that set a notebook up. They may be given the name of a file in its folder."""
_VERBS: Final = tuple(name for name, verb in get_actions().items() if verb.has_method)
ACTIONS: Final = (*_VERBS, "configure", "fault", "heal", "partition", "settle", "step", "wait")
"""The methods of a Board or a session that a prediction can call. Each only adds inputs to the session."""
SHELL_MAGICS: Final = ("on", "write")


class CellSyntaxError(ValueError):
    """The text is Python code, and not data. The message is the first line of the statement that is not."""


class Magic(NamedTuple):
    """A cell magic: its name without ``%%``, the rest of its first line, and the other lines."""

    name: str
    line: str
    body: str


class Variable(NamedTuple):
    """An argument that names a variable of the notebook."""

    name: str


class Call(NamedTuple):
    """A call of a function or, if `target` names a variable, of one of its methods."""

    target: str
    function: str
    arguments: tuple[Any, ...]
    keywords: Mapping[str, Any]


@dataclass(slots=True)
class LessonCell:
    """A cell that opens a lesson, a page, or a task.

    Attributes
    ----------
    imports : list of str
        The names that it imports from `hasim.lab`.
    numbers : dict of str to int
        The constants that it defines, such as the number of an exam.
    call : Call or None
        Its last statement, if that is a call.
    assigns_cluster : bool
        Whether it assigns the result to ``session, board``.
    """

    imports: list[str] = field(default_factory=list)
    numbers: dict[str, int] = field(default_factory=dict)
    call: Call | None = None
    assigns_cluster: bool = False


def split_magic(source: str) -> Magic | None:
    r"""Split a cell magic into the parts that IPython would pass to it. Return None for any other cell.

    Examples
    --------
    >>> split_magic("%%on node1\ncrm_mon -1")
    Magic(name='on', line='node1', body='crm_mon -1\n')
    """
    first_line, _, body = source.lstrip().partition("\n")
    if not first_line.startswith("%%"):
        return None
    name, _, line = first_line.removeprefix("%%").rstrip().partition(" ")
    if body and not body.endswith("\n"):
        body += "\n"
    return Magic(name, line, body)


def parse_actions(body: str) -> Magic | list[Call]:
    """Return what a prediction does: a ``%%on`` or ``%%write`` cell, or calls of `ACTIONS`. Raise CellSyntaxError.

    Examples
    --------
    >>> parse_actions('board.power("node1", on=False)')
    [Call(target='board', function='power', arguments=('node1',), keywords={'on': False})]
    """
    magic = split_magic(body)
    if magic and magic.name in SHELL_MAGICS:
        return magic
    calls = []
    for statement in _parse_statements(body):
        match statement:
            case ast.Expr(ast.Call(ast.Attribute(ast.Name(target), method)) as call) if method in ACTIONS:
                calls.append(Call(target, method, *_read_arguments(call, body)))
            case _:
                raise _build_error(statement, body)
    return calls


def parse_lesson_cell(source: str) -> LessonCell:
    """Return what a set-up cell, a step, or an exercise opens. Raise CellSyntaxError for any other cell.

    Examples
    --------
    >>> parse_lesson_cell('exercise("exam/find", exam=NUMBER)').call
    Call(target='', function='exercise', arguments=('exam/find',), keywords={'exam': Variable(name='NUMBER')})
    """
    cell = LessonCell()
    for statement in _parse_statements(source):
        if cell.call is not None:
            raise _build_error(statement, source)
        match statement:
            case ast.ImportFrom("hasim.lab", names, 0) if all(_is_plain_import(name) for name in names):
                cell.imports += [name.name for name in names]
            case ast.Assign([ast.Name(name)], ast.Constant(int(number))) if name.isupper():
                cell.numbers[name] = number
            case ast.Assign([ast.Tuple([ast.Name("session"), ast.Name("board")])], ast.Call() as call):
                cell.call = _read_lesson_call(call, source)
                cell.assigns_cluster = True
            case ast.Expr(ast.Call() as call):
                cell.call = _read_lesson_call(call, source)
            case _:
                raise _build_error(statement, source)
    if not cell.imports and cell.call is None:
        raise CellSyntaxError(source.strip().partition("\n")[0])
    return cell


def _is_plain_import(name: ast.alias) -> bool:
    return name.asname is None and name.name[0].isalpha()


def _read_lesson_call(call: ast.Call, source: str) -> Call:
    function = call.func.id if isinstance(call.func, ast.Name) else ""
    if function == "import_cluster" and not (call.args or call.keywords):  # With a source, it would read a file.
        return Call("", function, (), {})
    if function not in (*CARD_FUNCTIONS, *PAGE_FUNCTIONS):
        raise _build_error(call, source)
    arguments, keywords = _read_arguments(call, source, allows_variables=function in CARD_FUNCTIONS)
    if function in PAGE_FUNCTIONS and any(map(_names_other_folder, (*arguments, *keywords.values()))):
        raise _build_error(call, source)
    return Call("", function, arguments, keywords)


def _names_other_folder(value: object) -> bool:
    """Return whether a value could be a path with a folder or a drive on any operating system."""
    return isinstance(value, bytes) or (isinstance(value, str) and any(mark in value for mark in "/\\:"))


def _read_arguments(
    call: ast.Call, source: str, *, allows_variables: bool = False
) -> tuple[tuple[Any, ...], dict[str, Any]]:
    """Return the values of a call's positional arguments and of its keyword arguments."""

    def read_value(node: ast.expr) -> Any:
        if allows_variables and isinstance(node, ast.Name) and (node.id.isupper() or node.id == "board"):
            return Variable(node.id)
        try:
            return ast.literal_eval(node)
        except ValueError, TypeError, OverflowError, RecursionError:
            raise _build_error(call, source) from None

    keywords = {}
    for keyword in call.keywords:
        if keyword.arg is None:  # **mapping
            raise _build_error(call, source)
        keywords[keyword.arg] = read_value(keyword.value)
    return tuple(map(read_value, call.args)), keywords


def _parse_statements(source: str) -> list[ast.stmt]:
    try:
        return ast.parse(source).body
    except SyntaxError as error:
        raise CellSyntaxError((error.text or "").strip()) from None
    except ValueError, RecursionError, MemoryError:  # Null bytes, or nesting that is too deep for the parser.
        raise CellSyntaxError(source.strip().partition("\n")[0]) from None


def _build_error(node: ast.stmt | ast.expr, source: str) -> CellSyntaxError:
    return CellSyntaxError(source.splitlines()[node.lineno - 1].strip())
