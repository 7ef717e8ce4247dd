"""A recursive-descent parser that compiles awk expressions to functions of the runtime state."""

import re
from collections.abc import Callable

from hasim.simulator.linux.programs.text import awk_operations as forms
from hasim.simulator.linux.programs.text import awk_runtime
from hasim.simulator.linux.programs.text.awk_operations import Expression
from hasim.simulator.linux.programs.text.awk_runtime import AwkRuntime
from hasim.simulator.linux.programs.text.awk_tokens import WORDS, AwkTokenReader
from hasim.simulator.linux.programs.text.awk_values import AwkError, InputText, Value, is_true, to_number, to_string
from hasim.util.execution_budget import enter_nested

_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", '"': '"', "\\": "\\", "/": "/"}
_FUNCTIONS = frozenset(
    {"length", "substr", "index", "toupper", "tolower", "sprintf", "int", "match", "split", "sub", "gsub"}
)
_UNKNOWN = frozenset(
    {
        *("and", "asort", "asorti", "atan2", "close", "compl", "cos", "exp", "fflush", "func", "function", "gensub"),
        *("getline", "isarray", "log", "lshift", "mktime", "nextfile", "or", "patsplit", "rand", "return", "rshift"),
        *("sin", "sqrt", "srand", "strftime", "strtonum", "switch", "system", "systime", "typeof", "xor"),
    }
)


class AwkExpressionParser(AwkTokenReader):
    """A parser for awk expressions.

    While ``no_greater`` is set, ``>`` is not a comparison but a redirection, as in print.
    """

    def _list(self) -> list[Expression]:
        values = [self._parse_expression()]
        while self._take(","):
            self._skip("\n")
            values.append(self._parse_expression())
        return values

    def _parse_expression(self) -> Expression:
        left = self._parse_ternary()
        if self._text in ("=", "+=", "-=", "*=", "/=", "%=", "^="):
            operator = self._take(self._text)
            right = self._parse_expression()
            if not isinstance(left, forms.AssignmentTarget):
                raise AwkError("syntax error at source line 1: assignment to what is no variable")
            return forms.build_assignment(left, operator[:-1], right)
        return left

    def _parse_ternary(self) -> Expression:
        condition = self._parse_or()
        if not self._take("?"):
            return condition
        yes = self._parse_expression()
        self._need(":")
        no = self._parse_expression()
        return lambda run: yes(run) if is_true(condition(run)) else no(run)

    def _parse_or(self) -> Expression:
        left = self._parse_and()
        while self._take("||"):
            left = forms.build_logical(left, self._parse_and(), True)
        return left

    def _parse_and(self) -> Expression:
        left = self._parse_membership()
        while self._take("&&"):
            left = forms.build_logical(left, self._parse_membership(), False)
        return left

    def _parse_membership(self) -> Expression:
        left = self._parse_match()
        while self._text == "in":
            self.place += 1
            name = self._token.text
            self.place += 1
            left = forms.build_membership(left, name)
        return left

    def _parse_match(self) -> Expression:
        left = self._parse_comparison()
        while operator := self._take("~", "!~"):
            left = forms.build_match(left, self._comparison_pattern(), operator == "!~")
        return left

    def _comparison_pattern(self) -> Expression:
        if self._token.kind == "regex":
            source = self._token.text
            self.place += 1
            return lambda run: source
        return self._parse_comparison()

    def _parse_comparison(self) -> Expression:
        left = self._parse_concatenation()
        operators = ("<", "<=", "==", "!=", ">=") if self.no_greater else ("<", "<=", "==", "!=", ">=", ">")
        if operator := self._take(*operators):
            return forms.build_comparison(operator, left, self._parse_concatenation())
        return left

    def _parse_concatenation(self) -> Expression:
        left = self._parse_sum()
        while (
            self._token.kind in ("number", "string", "name", "regex") and self._token.text not in WORDS
        ) or self._text in ("$", "(", "!", "-", "++", "--"):
            if self._text in ("-", "!"):
                break
            left = forms.join(left, self._parse_sum())
        return left

    def _parse_sum(self) -> Expression:
        left = self._parse_product()
        while operator := self._take("+", "-"):
            left = forms.build_arithmetic(operator, left, self._parse_product())
        return left

    def _parse_product(self) -> Expression:
        left = self._parse_unary()
        while operator := self._take("*", "/", "%"):
            left = forms.build_arithmetic(operator, left, self._parse_unary())
        return left

    @enter_nested()
    def _parse_unary(self) -> Expression:
        operator = self._take("!", "-", "+")
        if operator:
            value = self._parse_unary()
            if operator == "!":
                return lambda run: float(not is_true(value(run)))
            return lambda run: -to_number(value(run)) if operator == "-" else to_number(value(run))
        left = self._parse_postfix()
        if self._take("^"):
            return forms.build_arithmetic("^", left, self._parse_unary())
        return left

    def _parse_postfix(self) -> Expression:
        if operator := self._take("++", "--"):
            target = self._parse_postfix()
            return forms.build_increment(target, 1 if operator == "++" else -1, before=True)
        value = self._parse_primary()
        if isinstance(value, forms.AssignmentTarget) and (operator := self._take("++", "--")):
            return forms.build_increment(value, 1 if operator == "++" else -1, before=False)
        return value

    def _parse_primary(self) -> Expression:
        token = self._token
        self.place += 1
        if token.kind == "number":
            constant = float(token.text)
            return lambda run: constant
        if token.kind == "string":
            plain = re.sub(r"\\(.)", lambda m: _ESCAPES.get(m[1], "\\" + m[1]), token.text[1:-1], flags=re.DOTALL)
            return lambda run: plain
        if token.kind == "regex":
            return lambda run: float(run.compile_regex(token.text).is_found_in(to_string(run.get(0))))
        if token.text == "$":
            index = self._parse_field()
            return forms.AssignmentTarget(
                lambda run: run.get(int(to_number(index(run)))),
                lambda run, value: run.put(int(to_number(index(run))), value),
            )
        if token.text == "(":
            return self._parse_parenthesis()
        if token.kind == "name" and token.text not in WORDS:
            return self._parse_name(token.text)
        raise AwkError(f"syntax error at source line 1 near {token.text or 'end of program'}")

    def _parse_field(self) -> Expression:
        if operator := self._take("++", "--"):
            return forms.build_increment(self._parse_primary(), 1 if operator == "++" else -1, before=True)
        return self._parse_primary()

    def _parse_parenthesis(self) -> Expression:
        saved, self.no_greater = self.no_greater, False
        value = self._parse_expression()
        self._need(")")
        self.no_greater = saved
        return lambda run: value(run)

    def _parse_name(self, name: str) -> Expression:
        if name in _UNKNOWN:
            raise AwkError(f"not simulated by hasim: awk's {name}", 3)
        if name in _FUNCTIONS:
            return self._parse_call(name)
        if self._take("["):
            key = self._parse_subscript()
            return forms.AssignmentTarget(
                lambda run: run.get_array(name).setdefault(key(run), ""),
                lambda run, value: run.get_array(name).__setitem__(key(run), value),
            )
        if self._text == "(":
            raise AwkError(f"calling undefined function {name}")
        return forms.AssignmentTarget(
            lambda run: run.variables.get(name, InputText("")),
            lambda run, value: run.variables.__setitem__(name, value),
        )

    def _parse_subscript(self) -> Callable[[AwkRuntime], str]:
        keys = self._list()
        self._need("]")
        return lambda run: to_string(run.variables["SUBSEP"]).join(to_string(key(run)) for key in keys)

    def _parse_call(self, name: str) -> Expression:
        if not self._take("("):
            return lambda run: awk_runtime.call(run, name, [])
        if name in ("split", "sub", "gsub"):
            return self._parse_mutating_call(name)
        arguments = [self._parse_argument()] if self._text != ")" else []
        while self._take(","):
            arguments.append(self._parse_argument())
        self._need(")")
        return lambda run: awk_runtime.call(run, name, [argument(run) for argument in arguments])

    def _parse_argument(self) -> Expression:
        if self._token.kind == "regex":
            return self._comparison_pattern()
        return self._parse_expression()

    def _parse_mutating_call(self, name: str) -> Expression:
        """Parse a call to split, sub, or gsub, each of which modifies an argument."""
        if name == "split":
            return self._split()
        pattern = self._parse_argument()
        self._need(",")
        replacement = self._parse_expression()
        target = (
            self._parse_expression()
            if self._take(",")
            else forms.AssignmentTarget(lambda run: run.get(0), lambda run, value: run.put(0, value))
        )
        self._need(")")
        if not isinstance(target, forms.AssignmentTarget):
            raise AwkError(f"syntax error at source line 1: {name} into what is no variable")
        return forms.build_substitution(pattern, replacement, target, name == "gsub")

    def _split(self) -> Expression:
        source = self._parse_expression()
        self._need(",")
        name = self._token.text
        self.place += 1
        separator: Expression = self._parse_argument() if self._take(",") else lambda run: run.variables["FS"]
        self._need(")")

        def split(run: AwkRuntime) -> Value:
            parts = run.split(to_string(source(run)), to_string(separator(run)))
            run.arrays[name] = {str(index): InputText(part) for index, part in enumerate(parts, 1)}
            return float(len(parts))

        return split
