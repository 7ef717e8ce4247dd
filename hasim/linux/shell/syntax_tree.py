"""The nodes of a parsed command line. All are frozen, so that functions can be stored."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Literal:
    """Literal text. Quoted text is neither split into fields nor used as a pattern."""

    text: str
    quoted: bool = False


@dataclass(frozen=True, slots=True)
class Parameter:
    """``$name`` or ``${name}``; for forms like ``${name:-word}`` also the operator and its argument."""

    name: str
    quoted: bool = False
    operator: str = ""
    argument: Word = ()


@dataclass(frozen=True, slots=True)
class Substitution:
    """``$(list)`` or backquotes: replaced by the output of the commands."""

    body: Sequence
    quoted: bool = False


@dataclass(frozen=True, slots=True)
class Arithmetic:
    """``$((expression))``; expansions inside the expression are made first."""

    expression: Word
    quoted: bool = False


Part = Literal | Parameter | Substitution | Arithmetic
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
class Assignment:
    """``name=word``, or ``name+=word``."""

    name: str
    value: Word
    append: bool = False


@dataclass(frozen=True, slots=True)
class Simple:
    """A command with its arguments, or only assignments and redirections."""

    assignments: tuple[Assignment, ...] = ()
    words: tuple[Word, ...] = ()
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Pipeline:
    """Commands joined by ``|``; ``errors[i]`` says that ``|&`` follows command i and pipes its errors too.

    ``timed`` is ``time``, or ``-p`` for ``time -p``, if the time that it takes is to be printed.
    """

    commands: tuple[Command, ...]
    negated: bool = False
    errors: tuple[bool, ...] = ()
    timed: str = ""


@dataclass(frozen=True, slots=True)
class AndOr:
    """Pipelines joined by ``&&`` and ``||``."""

    first: Pipeline
    rest: tuple[tuple[str, Pipeline], ...] = ()


@dataclass(frozen=True, slots=True)
class Sequence:
    """Lists that are run one after the other. ``background`` holds the indexes of those that end in ``&``."""

    items: tuple[AndOr, ...] = ()
    background: frozenset[int] = frozenset()


@dataclass(frozen=True, slots=True)
class Group:
    """``{ list; }`` or, with ``subshell``, ``( list )``."""

    body: Sequence
    subshell: bool = False
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class If:
    """An ``if`` command: ``clauses`` are pairs of condition and body, ``otherwise`` is the body of ``else``."""

    clauses: tuple[tuple[Sequence, Sequence], ...]
    otherwise: Sequence
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class For:
    """``for name in words``; ``words`` is None for the positional parameters."""

    name: str
    words: tuple[Word, ...] | None
    body: Sequence
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class While:
    """A ``while`` loop or, with ``until``, an ``until`` loop."""

    condition: Sequence
    body: Sequence
    until: bool = False
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Case:
    """``case word in pattern) list;; esac``."""

    word: Word
    clauses: tuple[tuple[tuple[Word, ...], Sequence], ...]
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Function:
    """``name() command``."""

    name: str
    body: Command


@dataclass(frozen=True, slots=True)
class Test:
    """A simple test in ``[[ ]]``: a word alone, an operator and a word, or an operator between two words."""

    operator: str
    operands: tuple[Word, ...]


@dataclass(frozen=True, slots=True)
class Joined:
    """Conditions joined by ``&&`` or ``||``, or one negated by ``!``."""

    operator: str
    parts: tuple[Condition, ...]


Condition = Test | Joined


@dataclass(frozen=True, slots=True)
class Conditional:
    """``[[ condition ]]``."""

    condition: Condition
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Calculation:
    """``(( expression ))``, which succeeds if the value is not 0."""

    expression: Word
    redirects: tuple[Redirect, ...] = ()


@dataclass(frozen=True, slots=True)
class Counting:
    """``for (( start; condition; step ))``."""

    start: Word
    condition: Word
    step: Word
    body: Sequence
    redirects: tuple[Redirect, ...] = ()


Command = Simple | Group | If | For | While | Case | Function | Conditional | Calculation | Counting
