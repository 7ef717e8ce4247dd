"""Syntax tree nodes of the shell. They are immutable, so that function definitions can be stored in a world."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class LiteralText:
    """Literal text. Quoted text is neither split into fields nor used as a pattern."""

    text: str
    quoted: bool = False


@dataclass(frozen=True, slots=True)
class ParameterExpansion:
    """A ``$name`` or ``${name}`` expansion, with the operator and argument of forms such as ``${name:-word}``."""

    name: str
    quoted: bool = False
    operator: str = ""
    argument: Word = ()
    subscript: Word | None = None
    """The index in ``${name[index]}``."""


@dataclass(frozen=True, slots=True)
class CommandSubstitution:
    """A ``$(list)`` or backquote substitution, which expands to the output of its commands."""

    body: CommandList
    quoted: bool = False


@dataclass(frozen=True, slots=True)
class ArithmeticExpansion:
    """A ``$((expression))`` expansion. Nested expansions are performed first."""

    expression: Word
    quoted: bool = False


Part = LiteralText | ParameterExpansion | CommandSubstitution | ArithmeticExpansion
Word = tuple[Part, ...]


@dataclass(frozen=True, slots=True)
class Redirect:
    """A redirection ``fd operator target``, with one of the operators < > >> >| <> <& >& &> &>> << <<<.

    The target of ``<<`` is the text of the here-document.
    """

    fd: int
    operator: str
    target: Word


@dataclass(frozen=True, slots=True)
class VariableAssignment:
    """An assignment ``name=word`` or ``name+=word``, or ``name=(word ...)`` if it has ``elements``."""

    name: str
    value: Word
    append: bool = False
    elements: tuple[Word, ...] | None = None


@dataclass(frozen=True, slots=True)
class SimpleCommand:
    """A command with its arguments, or only assignments and redirections."""

    assignments: tuple[VariableAssignment, ...] = ()
    words: tuple[Word, ...] = ()
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Pipeline:
    """Commands joined by ``|``. ``errors[i]`` is true if ``|&`` follows command i and also pipes its standard error.

    ``timed`` is ``time`` or ``-p`` (for ``time -p``) if the duration is to be printed.
    """

    commands: tuple[Command, ...]
    negated: bool = False
    errors: tuple[bool, ...] = ()
    timed: str = ""


@dataclass(frozen=True, slots=True)
class AndOrList:
    """Pipelines joined by ``&&`` and ``||``."""

    first: Pipeline
    rest: tuple[tuple[str, Pipeline], ...] = ()


@dataclass(frozen=True, slots=True)
class CommandList:
    """A sequence of and-or lists. ``background`` holds the indexes of the lists that end in ``&``."""

    items: tuple[AndOrList, ...] = ()
    background: frozenset[int] = frozenset()


@dataclass(frozen=True, slots=True)
class CommandGroup:
    """A command group ``{ list; }``, or ``( list )`` if ``subshell`` is True."""

    body: CommandList
    subshell: bool = False
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class IfCommand:
    """An ``if`` command. ``clauses`` holds (condition, body) pairs, and ``otherwise`` is the ``else`` body."""

    clauses: tuple[tuple[CommandList, CommandList], ...]
    otherwise: CommandList
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class ForLoop:
    """A ``for name in words`` loop. ``words`` is None when iterating over the positional parameters."""

    name: str
    words: tuple[Word, ...] | None
    body: CommandList
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class WhileLoop:
    """A ``while`` loop, or an ``until`` loop if ``until`` is True."""

    condition: CommandList
    body: CommandList
    until: bool = False
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class CaseCommand:
    """A ``case word in pattern) list;; esac`` command."""

    word: Word
    clauses: tuple[tuple[tuple[Word, ...], CommandList], ...]
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class FunctionDefinition:
    """A function definition of the form ``name() command``."""

    name: str
    body: Command


@dataclass(frozen=True, slots=True)
class SimpleCondition:
    """A simple test in ``[[ ]]``: a word alone, an operator and a word, or an operator between two words."""

    operator: str
    operands: tuple[Word, ...]


@dataclass(frozen=True, slots=True)
class CompoundCondition:
    """A compound condition: conditions joined by ``&&`` or ``||``, or a condition negated by ``!``."""

    operator: str
    parts: tuple[Condition, ...]


Condition = SimpleCondition | CompoundCondition


@dataclass(frozen=True, slots=True)
class ConditionalCommand:
    """A ``[[ condition ]]`` command."""

    condition: Condition
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class ArithmeticCommand:
    """An ``(( expression ))`` command, which succeeds if the value is not 0."""

    expression: Word
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class ArithmeticForLoop:
    """A ``for (( start; condition; step ))`` loop."""

    start: Word
    condition: Word
    step: Word
    body: CommandList
    redirects: tuple[Redirect, ...] = ()


Command = (
    SimpleCommand
    | CommandGroup
    | IfCommand
    | ForLoop
    | WhileLoop
    | CaseCommand
    | FunctionDefinition
    | ConditionalCommand
    | ArithmeticCommand
    | ArithmeticForLoop
)


def has_own_status(pipeline: Pipeline) -> bool:
    """Return whether ``set -e`` checks a pipeline itself, rather than the commands in its body."""
    if len(pipeline.commands) != 1:
        return True
    command = pipeline.commands[0]
    if isinstance(command, CommandGroup):
        return command.subshell
    return isinstance(command, SimpleCommand | ConditionalCommand | ArithmeticCommand)


def expand_file_shorthand(body: CommandList) -> CommandList:
    """Turn the body of ``$(< file)`` into ``cat < file``."""
    match body.items:
        case (AndOrList(Pipeline((SimpleCommand((), (), (redirect,)),)), ()),):
            if redirect.operator == "<":
                command = SimpleCommand((), ((LiteralText("/usr/bin/cat"),),), (redirect,))
                return CommandList((AndOrList(Pipeline((command,))),))
    return body


def read_literal_words(pipeline: Pipeline) -> list[str]:
    """Return the words of a pipeline that is one simple command, or nothing if it has anything but literal words."""
    match pipeline.commands:
        case [SimpleCommand(assignments=(), words=words, redirects=())]:
            texts = [[part.text for part in word if isinstance(part, LiteralText)] for word in words]
            if list(map(len, texts)) == list(map(len, words)):
                return ["".join(parts) for parts in texts]
    return []
