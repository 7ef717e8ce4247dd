"""A parser that compiles awk rules and statements to functions of the runtime state."""

from dataclasses import dataclass

from hasim.simulator.linux.programs.text import awk_operations as forms
from hasim.simulator.linux.programs.text.awk_expressions import AwkExpressionParser
from hasim.simulator.linux.programs.text.awk_operations import Expression, Statement
from hasim.simulator.linux.programs.text.awk_runtime import LoopExit, NextRecord, ProgramExit
from hasim.simulator.linux.programs.text.awk_tokens import tokenize
from hasim.simulator.linux.programs.text.awk_values import AwkError, format_printf, is_true, to_number, to_string


@dataclass(frozen=True, slots=True)
class AwkRule:
    """A rule: its kind, its patterns and its action.

    The kind is BEGIN, END, "" for one pattern or none, or "range" for two patterns.
    """

    kind: str
    first: Expression | None
    last: Expression | None
    action: Statement


def parse_program(source: str) -> list[AwkRule]:
    """Parse an awk program into its rules. Raises AwkError."""
    return _Parser(tokenize(source)).rules()


class _Parser(AwkExpressionParser):
    """An awk parser. ``loops`` is the current loop nesting depth, and ``kind`` is the kind of the current rule."""

    loops = 0
    kind = ""

    def rules(self) -> list[AwkRule]:
        rules = []
        self._skip("\n", ";")
        while self._token.kind != "end":
            rules.append(self._parse_rule())
            self._skip("\n", ";")
        return rules

    def _parse_rule(self) -> AwkRule:
        self.kind = self._take("BEGIN", "END")
        if self.kind:
            return AwkRule(self.kind, None, None, self._parse_block())
        first = last = None
        if self._text != "{":
            first = self._parse_expression()
            if self._take(","):
                last = self._parse_expression()
        action = self._parse_block() if self._text == "{" else forms.print_record
        return AwkRule("range" if last else "", first, last, action)

    def _parse_block(self) -> Statement:
        self._need("{")
        body: list[Statement] = []
        self._skip("\n", ";")
        while not self._take("}"):
            body.append(self._parse_statement())
            self._skip("\n", ";")
        return forms.build_sequence(body)

    def _parse_statement(self) -> Statement:
        self._skip("\n")
        if self._text == "{":
            return self._parse_block()
        word = self._take("if", "while", "do", "for", "print", "printf", "next", "exit", "break", "continue", "delete")
        if word:
            return self._parse_keyword_statement(word)
        if self._take(";"):
            return forms.build_sequence([])
        value = self._parse_expression()
        return lambda run: forms.discard(value(run))

    def _parse_keyword_statement(self, word: str) -> Statement:
        if word == "if":
            return self._parse_if()
        if word == "while":
            condition = self._parse_condition()
            return forms.build_loop(condition, self._parse_loop_body())
        if word == "do":
            return self._parse_do()
        if word == "for":
            return self._parse_for()
        if word in ("print", "printf"):
            return self._print(word)
        if word == "delete":
            return self._delete()
        if word == "exit":
            status = (
                self._parse_expression() if self._text not in ("}", ";", "\n") and self._token.kind != "end" else None
            )
            return forms.build_jump(lambda run: ProgramExit(int(to_number(status(run))) if status else 0))
        if word == "next":
            if self.kind:
                raise AwkError(f"cmd. line:1: error: `next' used in {self.kind} action", 1)
            return forms.build_jump(lambda run: NextRecord())
        if not self.loops:
            context_name = "a loop or switch" if word == "break" else "a loop"
            raise AwkError(f"cmd. line:1: error: `{word}' is not allowed outside {context_name}", 1)
        return forms.build_jump(lambda run: LoopExit(word == "continue"))

    def _parse_condition(self) -> Expression:
        self._need("(")
        condition = self._parse_expression()
        self._need(")")
        return condition

    def _parse_body(self) -> Statement:
        self._skip("\n")
        return self._parse_statement()

    def _parse_loop_body(self) -> Statement:
        """Parse the body of a loop, where ``break`` and ``continue`` are allowed."""
        self.loops += 1
        body = self._parse_body()
        self.loops -= 1
        return body

    def _parse_if(self) -> Statement:
        condition, yes = self._parse_condition(), self._parse_body()
        mark = self.place
        self._skip("\n", ";")
        if not self._take("else"):
            self.place = mark
            return lambda run: yes(run) if is_true(condition(run)) else None
        no = self._parse_body()
        return lambda run: yes(run) if is_true(condition(run)) else no(run)

    def _parse_do(self) -> Statement:
        body = self._parse_loop_body()
        self._skip("\n", ";")
        self._need("while")
        return forms.build_loop(self._parse_condition(), body, body_first=True)

    def _parse_for(self) -> Statement:
        self._need("(")
        if self.place + 2 < len(self.tokens) and self.tokens[self.place + 1].text == "in":
            name, array = self._token.text, self.tokens[self.place + 2].text
            self.place += 3
            self._need(")")
            return forms.build_for_in(name, array, self._parse_loop_body())
        start = self._parse_simple_statement(";")
        self._need(";")
        condition: Expression = self._parse_expression() if self._text != ";" else lambda run: 1.0
        self._need(";")
        step = self._parse_simple_statement(")")
        self._need(")")
        return forms.build_sequence([start, forms.build_loop(condition, self._parse_loop_body(), step)])

    def _parse_simple_statement(self, end: str) -> Statement:
        if self._text == end:
            return forms.build_sequence([])
        value = self._parse_expression()
        return lambda run: forms.discard(value(run))

    def _delete(self) -> Statement:
        name = self._token.text
        self.place += 1
        if not self._take("["):
            return lambda run: run.get_array(name).clear()
        key = self._parse_subscript()
        return lambda run: forms.discard(run.get_array(name).pop(key(run), ""))

    def _print(self, word: str) -> Statement:
        self.no_greater = True
        values: list[Expression] = []
        if self._text not in ("}", ";", "\n", "|", ">") and self._token.kind != "end":
            values = self._parse_print_arguments()
        self.no_greater = False
        if self._text in ("|", ">"):
            raise AwkError("not simulated by hasim: awk's output to files and programs", 3)
        if word == "printf":
            return lambda run: run.out(
                format_printf(to_string(values[0](run)), [expression(run) for expression in values[1:]])
            )
        if not values:
            return forms.print_record
        return lambda run: run.out(forms.format_output(run, [to_string(expression(run)) for expression in values]))

    def _parse_print_arguments(self) -> list[Expression]:
        """Parse the arguments of print: expressions separated by commas, which may all be in parentheses."""
        mark = self.place
        if self._take("("):
            self.no_greater = False
            values = self._list()
            if self._take(")") and (self._text in ("}", ";", "\n", "|", ">") or self._token.kind == "end"):
                return values
            self.place, self.no_greater = mark, True
        return self._list()
