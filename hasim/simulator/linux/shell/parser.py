"""A recursive-descent shell parser with one token of lookahead and bash's error messages."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace

from hasim.simulator.linux.shell import syntax_tree, word_parser
from hasim.simulator.linux.shell.conditions import BINARY, UNARY
from hasim.simulator.linux.shell.tokens import REDIRECTIONS, ShellTokenReader
from hasim.util.caching import cache_by_value
from hasim.util.execution_budget import enter_nested, isolate_execution


class ConditionParser(ShellTokenReader):
    """A recursive-descent parser for conditions."""

    def parse_or(self) -> syntax_tree.Condition:
        """Parse a whole condition: parts joined by ``||``."""
        parts = [self._parse_and()]
        while self._operator("||"):
            parts.append(self._parse_and())
        return parts[0] if len(parts) == 1 else syntax_tree.CompoundCondition("||", tuple(parts))

    def _parse_and(self) -> syntax_tree.Condition:
        parts = [self._parse_negation()]
        while self._operator("&&"):
            parts.append(self._parse_negation())
        return parts[0] if len(parts) == 1 else syntax_tree.CompoundCondition("&&", tuple(parts))

    def _operator(self, text: str) -> bool:
        matched = self.token.word is None and self.token.text == text
        if matched:
            self.advance()
            self._skip_newlines()
        return matched

    def _parse_negation(self) -> syntax_tree.Condition:
        with enter_nested():
            return self._parse_term()

    def _parse_term(self) -> syntax_tree.Condition:
        if self.token.reserved == "!":
            self.advance()
            return syntax_tree.CompoundCondition("!", (self._parse_negation(),))
        if self._operator("("):
            inner = self.parse_or()
            if not self._operator(")"):
                raise self.make_syntax_error()
            return inner
        return self._parse_primary()

    def _parse_primary(self) -> syntax_tree.Condition:
        first = self._parse_operand()
        operator = _get_literal_text(first)
        if operator in UNARY and self.token.word is not None and self.token.text != "]]":
            return syntax_tree.SimpleCondition(operator, (self._parse_operand(),))
        text = self.token.text
        if text == "=~":
            return syntax_tree.SimpleCondition("=~", (first, self._parse_regex_word()))
        if text in BINARY:
            self.advance()
            return syntax_tree.SimpleCondition(text, (first, self._parse_operand()))
        return syntax_tree.SimpleCondition("", (first,))

    def _parse_operand(self) -> syntax_tree.Word:
        word = self.token.word
        if word is None or self.token.text == "]]":
            raise self.make_syntax_error()
        self.advance()
        return word

    def _parse_regex_word(self) -> syntax_tree.Word:
        """Read the regular expression after ``=~``, in which parentheses and ``|`` are not operators of the shell."""
        self._skip_blanks()
        reader = word_parser.WordReader(self.text, self.place, self.parse)
        word = reader.read_word(frozenset(" \t\n"))
        self.place = reader.place
        self.token = self._next()
        return word


def _get_literal_text(word: syntax_tree.Word) -> str:
    """Return a word's text if it is a single unquoted literal, otherwise ""."""
    part = word[0] if len(word) == 1 else None
    return part.text if isinstance(part, syntax_tree.LiteralText) and not part.quoted else ""


_ASSIGNMENT = re.compile(r"([A-Za-z_]\w*)(\+?)=")
_ELEMENT_ASSIGNMENT = re.compile(r"\w*\[[^]]+\]\+?=")
_CACHED_LENGTH = 200


def parse(text: str) -> syntax_tree.CommandList:
    """Parse one or more lines into a tree; raise ShellSyntaxError with bash's message."""
    return _parse(text, 0, False)[0]


def parse_lines(text: str) -> Iterator[syntax_tree.CommandList]:
    """Parse a script one line at a time, so that the lines before a syntax error can run."""
    if len(text) < _CACHED_LENGTH:
        yield from _iter_lines(text)
        return
    lines, error = _parse_script(text)
    yield from lines
    if error is not None:
        raise error.with_traceback(None)


@cache_by_value(32)
def _parse_script(text: str) -> tuple[tuple[syntax_tree.CommandList, ...], Exception | None]:
    """Return the lines of a script up to the first error, and that error."""
    lines: list[syntax_tree.CommandList] = []
    try:
        # The result is cached, so it must not depend on the caller's nesting depth.
        with isolate_execution():
            lines.extend(_iter_lines(text))
    except (word_parser.ShellSyntaxError, word_parser.UnsupportedSyntaxError) as error:
        return tuple(lines), error
    return tuple(lines), None


def _iter_lines(text: str) -> Iterator[syntax_tree.CommandList]:
    parser = _Parser(text, _parse, 0)
    while parser.skip_blank_lines():
        yield parser.parse_sequence(frozenset({"\n"}))


def _parse(text: str, place: int, inside: bool) -> tuple[syntax_tree.CommandList, int]:
    """Parse commands from position `place`; see :data:`hasim.simulator.linux.shell.word_parser.Parse`."""
    parser = _Parser(text, _parse, place)
    tree = parser.parse_sequence(frozenset({")"} if inside else ()))
    token = parser.token
    if inside and not token.text:
        raise word_parser.make_unmatched_error(")")
    if (token.text and not inside) or token.word is not None:
        raise parser.make_syntax_error()
    return tree, parser.place + sum(length for place, length in parser.cuts if place < parser.place)


class _Parser(ConditionParser):
    def __init__(self, text: str, parse: word_parser.Parse, place: int) -> None:
        self.cuts: list[tuple[int, int]] = []
        """The position and length of each here-document that was removed from the text."""
        super().__init__(text, parse, place)

    def skip_blank_lines(self) -> bool:
        """Skip empty lines; return False at the end of the text."""
        self._skip_newlines()
        return bool(self.token.text) or self.token.word is not None

    def parse_sequence(self, ends: frozenset[str]) -> syntax_tree.CommandList:
        """Parse lists up to a reserved word or operator in ``ends``, or up to the end of the text."""
        items: list[syntax_tree.AndOrList] = []
        background: set[int] = set()
        if "\n" not in ends:
            self._skip_newlines()
        while not self._at_end(ends):
            items.append(self._parse_and_or())
            if self.token.text == "&" and self.token.word is None:
                background.add(len(items) - 1)
            if self.token.word is None and self.token.text in (";", "&", "\n") and not self._at_end(ends):
                self.advance()
                if "\n" not in ends:
                    self._skip_newlines()
            elif not self._at_end(ends):
                raise self.make_syntax_error()
        return syntax_tree.CommandList(tuple(items), frozenset(background))

    def _at_end(self, ends: frozenset[str]) -> bool:
        token = self.token
        if token.word is None:
            return token.text == "" or token.text in ends
        return token.reserved in ends

    def _parse_and_or(self) -> syntax_tree.AndOrList:
        first = self._parse_pipeline()
        rest: list[tuple[str, syntax_tree.Pipeline]] = []
        while self.token.word is None and self.token.text in ("&&", "||"):
            operator = self.advance().text
            self._skip_newlines()
            rest.append((operator, self._parse_pipeline()))
        return syntax_tree.AndOrList(first, tuple(rest))

    def _parse_pipeline(self) -> syntax_tree.Pipeline:
        negated, timed = False, ""
        while self.token.reserved in ("!", "time"):
            if self.advance().text == "!":
                negated = not negated
                continue
            timed = timed or "time"
            if self.token.text == "-p":
                timed = self.advance().text
            if self.token.text == "--":
                self.advance()
        if timed and self.token.word is None and self.token.text in ("", ";", "\n"):
            return syntax_tree.Pipeline((), negated, timed=timed)
        commands, errors = [self._parse_command()], []
        while self.token.word is None and self.token.text in ("|", "|&"):
            errors.append(self.advance().text == "|&")
            self._skip_newlines()
            commands.append(self._parse_command())
        return syntax_tree.Pipeline(tuple(commands), negated, (*errors, False), timed)

    # -- commands ----------------------------------------------------------------------------------------------

    def _parse_command(self) -> syntax_tree.Command:
        with enter_nested():
            return self._parse_any_command()

    def _parse_any_command(self) -> syntax_tree.Command:
        token = self.token
        compound: dict[str, Callable[[], syntax_tree.Command]] = {
            "if": self._parse_if,
            "for": self._parse_for,
            "while": self._parse_while,
            "until": self._parse_while,
            "case": self._parse_case,
        }
        if token.reserved in compound:
            return compound[token.reserved]()
        if token.word is not None and token.text == "select":
            raise word_parser.UnsupportedSyntaxError("the shell's select")
        if token.reserved == "[[":
            return self._parse_conditional()
        if token.reserved == "function":
            return self._parse_function_word()
        if token.word is None and token.text == "(" and self.text.startswith("((", token.start):
            if (end := word_parser.find_arithmetic_end(self.text, token.start + 2)) is not None:
                return syntax_tree.ArithmeticCommand(
                    self._parse_arithmetic(token.start + 2, end), self._parse_redirects()
                )
        if token.reserved == "{" or (token.word is None and token.text == "("):
            return self._group()
        if token.reserved not in ("", "time") or (token.word is None and token.text not in REDIRECTIONS):
            raise self.make_syntax_error()
        return self._parse_simple()

    def _parse_simple(self) -> syntax_tree.Command:
        assignments: list[syntax_tree.VariableAssignment] = []
        words: list[syntax_tree.Word] = []
        redirects: list[syntax_tree.Redirect] = []
        while True:
            if self.token.word is None:
                if self.token.text == "(":
                    self._refuse_parenthesis(words, assignments)
                    if len(words) == 1 and not assignments and not redirects:
                        return self._parse_function(words[0])
                if self.token.text not in REDIRECTIONS:
                    break
                redirects.append(self._parse_redirect())
            elif not words and (assignment := parse_assignment(self.token.word)):
                self.advance()
                is_array = self.token.text == "(" and self.text[self.token.start - 1] == "=" and not assignment.value
                assignments.append(replace(assignment, elements=self._parse_elements()) if is_array else assignment)
            elif not words and _ELEMENT_ASSIGNMENT.match(self.token.text):
                raise word_parser.UnsupportedSyntaxError("assignments to single elements of arrays")
            else:
                words.append(self.token.word)
                self.advance()
        bodies = tuple(self._attach_document(redirect) for redirect in redirects)
        return syntax_tree.SimpleCommand(tuple(assignments), tuple(words), bodies)

    def _parse_elements(self) -> tuple[syntax_tree.Word, ...]:
        """Parse the parenthesized words of an array assignment."""
        elements = []
        self.advance()
        self._skip_newlines()
        while self.token.word is not None:
            if _ELEMENT_ASSIGNMENT.match(self.token.text):
                raise word_parser.UnsupportedSyntaxError("assignments to single elements of arrays")
            elements.append(self.token.word)
            self.advance()
            self._skip_newlines()
        if self.token.text != ")":
            raise self.make_syntax_error() if self.token.text else word_parser.make_unmatched_error(")")
        self.advance()
        return tuple(elements)

    def _refuse_parenthesis(
        self, words: list[syntax_tree.Word], assignments: list[syntax_tree.VariableAssignment]
    ) -> None:
        """Reject ``name=(...)`` as the argument of a command such as ``local``, and patterns such as ``!(a)``."""
        if (assignments or words) and self.text[self.token.start - 1] == "=":
            raise word_parser.UnsupportedSyntaxError("declarations of arrays")
        if len(words) > 1 and self.text[self.token.start - 1] in "!@*+?":
            raise word_parser.UnsupportedSyntaxError("extended glob patterns")

    def _parse_arithmetic(self, start: int, end: int) -> syntax_tree.Word:
        """Parse the expression between ``((`` and ``))`` and advance past it."""
        self.place = end + 2
        word = word_parser.WordReader(self.text[start:end], 0, self.parse).read_document()
        self.token = self._next()
        return word

    def _parse_redirect(self) -> syntax_tree.Redirect:
        token = self.advance()
        if self.text.startswith(("<(", ">("), token.start) or self.text.startswith(("<(", ">("), self.token.start):
            raise word_parser.UnsupportedSyntaxError("process substitution")
        operator, target = token.text, self.token
        if target.word is None:
            raise (
                self.make_syntax_error()
                if target.text
                else word_parser.ShellSyntaxError("syntax error near unexpected token `newline'")
            )
        if token.fd is not None:
            fd = token.fd
        elif operator.startswith("<"):
            fd = 0
        else:
            fd = 1
        if operator in ("<<", "<<-"):
            self.numbers += 1
            literal = any(isinstance(part, syntax_tree.LiteralText) and part.quoted for part in target.word)
            delimiter = "".join(part.text for part in target.word if isinstance(part, syntax_tree.LiteralText))
            self.documents.append((self.numbers, delimiter, operator == "<<-", literal))
            redirect = syntax_tree.Redirect(fd, "<<", (syntax_tree.LiteralText(str(self.numbers)),))
        else:
            redirect = syntax_tree.Redirect(fd, operator, target.word)
        self.advance()
        return redirect

    def _attach_document(self, redirect: syntax_tree.Redirect) -> syntax_tree.Redirect:
        """Attach the here-document, if any, to a redirection."""
        if redirect.operator != "<<":
            return redirect
        part = redirect.target[0]
        number = int(part.text) if isinstance(part, syntax_tree.LiteralText) else 0
        if number not in self.bodies:
            self._read_ahead()
        return syntax_tree.Redirect(redirect.fd, "<<", self.bodies[number])

    def _read_ahead(self) -> None:
        """Extract the here-documents that follow the current line before the rest of that line is parsed."""
        end = self.text.find("\n", self.place)
        if end < 0:
            end = len(self.text)
        kept, self.place = self.place, end + 1
        self._read_documents()
        self.cuts.append((end + 1, self.place - end - 1))
        self.text = self.text[: end + 1] + self.text[self.place :]
        self.place = kept

    def _parse_function(self, word: syntax_tree.Word) -> syntax_tree.Command:
        self.advance()
        if self.token.text != ")":
            raise self.make_syntax_error()
        self.advance()
        self._skip_newlines()
        name = "".join(part.text for part in word if isinstance(part, syntax_tree.LiteralText))
        return syntax_tree.FunctionDefinition(name, self._parse_command())

    def _parse_function_word(self) -> syntax_tree.Command:
        self.advance()
        name = self.advance().text
        if self.token.text == "(":
            self.advance()
            self.advance()
        self._skip_newlines()
        return syntax_tree.FunctionDefinition(name, self._parse_command())

    def _parse_conditional(self) -> syntax_tree.ConditionalCommand:
        self.advance()
        condition = self.parse_or()
        if self.token.text != "]]":
            raise self.make_syntax_error()
        self.advance()
        return syntax_tree.ConditionalCommand(condition, self._parse_redirects())

    def _parse_redirects(self) -> tuple[syntax_tree.Redirect, ...]:
        redirects = []
        while self.token.word is None and self.token.text in REDIRECTIONS:
            redirects.append(self._parse_redirect())
        return tuple(self._attach_document(redirect) for redirect in redirects)

    def _group(self) -> syntax_tree.CommandGroup:
        opening = self.advance()
        subshell = opening.text == "("
        body = self.parse_sequence(frozenset({")" if subshell else "}"}))
        if not body.items or (subshell and self.token.text != ")") or (not subshell and self.token.reserved != "}"):
            raise self.make_syntax_error()
        self.advance()
        return syntax_tree.CommandGroup(body, subshell, self._parse_redirects())

    def _parse_if(self) -> syntax_tree.IfCommand:
        clauses: list[tuple[syntax_tree.CommandList, syntax_tree.CommandList]] = []
        otherwise = syntax_tree.CommandList()
        while self.token.reserved in ("if", "elif"):
            self.advance()
            condition = self._parse_body("then")
            self._expect("then")
            clauses.append((condition, self._parse_body("elif", "else", "fi")))
        if self.token.reserved == "else":
            self.advance()
            otherwise = self._parse_body("fi")
        self._expect("fi")
        return syntax_tree.IfCommand(tuple(clauses), otherwise, self._parse_redirects())

    def _parse_body(self, *ends: str) -> syntax_tree.CommandList:
        body = self.parse_sequence(frozenset(ends))
        if not body.items:
            raise self.make_syntax_error()
        return body

    def _parse_loop(self) -> syntax_tree.CommandList:
        self._expect("do")
        body = self._parse_body("done")
        self._expect("done")
        return body

    def _parse_arithmetic_for(self) -> syntax_tree.ArithmeticForLoop:
        start = self.token.start + 2
        end = word_parser.find_arithmetic_end(self.text, start)
        pieces = self.text[start:end].split(";") if end is not None else []
        if end is None or len(pieces) != 3:
            raise self.make_syntax_error()
        self._parse_arithmetic(start, end)
        self._skip_separators()
        words = [word_parser.WordReader(piece, 0, self.parse).read_document() for piece in pieces]
        return syntax_tree.ArithmeticForLoop(words[0], words[1], words[2], self._parse_loop(), self._parse_redirects())

    def _skip_separators(self) -> None:
        while self.token.word is None and self.token.text in (";", "\n"):
            self.advance()

    def _parse_for(self) -> syntax_tree.ForLoop | syntax_tree.ArithmeticForLoop:
        self.advance()
        if self.token.word is None and self.text.startswith("((", self.token.start):
            return self._parse_arithmetic_for()
        name = self.advance().text
        words: list[syntax_tree.Word] | None = None
        self._skip_newlines()
        if self.token.reserved == "in":
            self.advance()
            words = []
            while self.token.word is not None:
                words.append(self.token.word)
                self.advance()
        self._skip_separators()
        return syntax_tree.ForLoop(
            name, None if words is None else tuple(words), self._parse_loop(), self._parse_redirects()
        )

    def _parse_while(self) -> syntax_tree.WhileLoop:
        until = self.advance().reserved == "until"
        condition = self._parse_body("do")
        return syntax_tree.WhileLoop(condition, self._parse_loop(), until, self._parse_redirects())

    def _parse_case(self) -> syntax_tree.CaseCommand:
        self.advance()
        subject = self.advance().word
        if subject is None:
            raise self.make_syntax_error()
        self._skip_newlines()
        self._expect("in")
        self._skip_newlines()
        clauses = []
        while self.token.reserved != "esac":
            clauses.append(self._parse_clause())
        self.advance()
        return syntax_tree.CaseCommand(subject, tuple(clauses), self._parse_redirects())

    def _parse_clause(self) -> tuple[tuple[syntax_tree.Word, ...], syntax_tree.CommandList]:
        if self.token.text == "(" and self.token.word is None:
            self.advance()
        patterns: list[syntax_tree.Word] = []
        while self.token.word is not None:
            patterns.append(self.token.word)
            self.advance()
            if self.token.text != "|":
                break
            self.advance()
        if self.token.text != ")" or not patterns:
            raise self.make_syntax_error()
        self.advance()
        body = self.parse_sequence(frozenset({";;", "esac"}))
        if self.text.startswith(";;&", self.token.start):
            raise word_parser.UnsupportedSyntaxError(";;& in case")
        if self.token.text == ";;":
            self.advance()
            self._skip_newlines()
        return tuple(patterns), body


def parse_assignment(word: syntax_tree.Word) -> syntax_tree.VariableAssignment | None:
    """Parse a word as a variable assignment, or return None if it is not one."""
    first = word[0] if word else None
    if not isinstance(first, syntax_tree.LiteralText) or first.quoted:
        return None
    match = _ASSIGNMENT.match(first.text)
    if match is None:
        return None
    rest = first.text[match.end() :]
    value: syntax_tree.Word = (syntax_tree.LiteralText(rest), *word[1:]) if rest else word[1:]
    return syntax_tree.VariableAssignment(match[1], value, bool(match[2]))
