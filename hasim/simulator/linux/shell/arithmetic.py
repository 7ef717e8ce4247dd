"""Evaluation of the integer expressions in ``$((...))``, in 64 bits as in bash."""

import re
from collections.abc import Callable

from hasim.core.cib import is_number
from hasim.util.execution_budget import spend

_TOKEN = re.compile(
    r"\s*(\d[\w#@]*|[A-Za-z_]\w*|\+\+|--|<<=|>>=|[-+*/%&|^]=|\*\*|<<|>>|<=|>=|==|!=|&&|\|\||[-+*/%()<>!~&|^?:=,])"
)
_LEVELS: tuple[tuple[str, ...], ...] = (
    ("||",), ("&&",), ("|",), ("^",), ("&",), ("==", "!="), ("<", ">", "<=", ">="), ("<<", ">>"), ("+", "-"),
    ("*", "/", "%"),
)  # fmt: skip
_PRECEDENCE = {operator: level for level, operators in enumerate(_LEVELS) for operator in operators}
_ASSIGNMENTS = frozenset({"=", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "<<=", ">>="})
_DIGITS = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_"
_MAX_DEPTH = 500
"""The maximum nesting depth of parentheses and of variables whose values are expressions. Bash allows 1024."""


class ShellArithmeticError(ValueError):
    """An invalid arithmetic expression. The message is bash's error text without the program name."""


def _no_assignment(name: str, value: str) -> None:
    raise ShellArithmeticError(f"{name}: cannot be assigned to here")


def evaluate(text: str, variable: Callable[[str], str], assign: Callable[[str, str], None] = _no_assignment) -> int:
    """Return the value of an expression.

    ``variable`` returns the text of a variable, where "" counts as 0; ``assign`` is called for assignments in the
    expression. Raises ShellArithmeticError.
    """
    return _Evaluator(text, variable, assign, 0).value()


def wrap_int64(number: int) -> int:
    """Wrap a number to a signed 64-bit integer."""
    return (number + 2**63) % 2**64 - 2**63


class _Evaluator:
    def __init__(
        self, text: str, variable: Callable[[str], str], assign: Callable[[str, str], None], depth: int
    ) -> None:
        self.text = text
        self.variable = variable
        self.assign = assign
        self.depth = depth
        self.skip_depth = 0
        """The number of enclosing short-circuit operators that suppress evaluation at the current position."""
        self.place = 0
        self.tokens: list[str] = []
        self.starts: list[int] = []
        self._read_tokens()

    def _read_tokens(self) -> None:
        """Tokenize the text. Everything from the first invalid character on becomes one invalid token."""
        place = 0
        while match := _TOKEN.match(self.text, place):
            spend()
            self.tokens.append(match[1])
            self.starts.append(match.start(1))
            place = match.end()
        if rest := self.text[place:].strip():
            self.tokens.append(rest)
            self.starts.append(self.text.index(rest, place))

    def _build_error(self, reason: str, back: int = 0, *, ended: bool = False) -> ShellArithmeticError:
        """Build an error for the token `back` positions earlier. With `ended`, cut the quoted text after that token."""
        number = min(max(self.place - back, 0), len(self.starts) - 1)
        start = self.starts[number]
        text = self.text[: start + len(self.tokens[number])] if ended else self.text
        return ShellArithmeticError(f'{text.lstrip()}: {reason} (error token is "{text[start:]}")')

    def _peek(self) -> str:
        return self.tokens[self.place] if self.place < len(self.tokens) else ""

    def _take(self, *wanted: str) -> str:
        """Consume and return the next token if it is in `wanted`, or else return ""."""
        token = self._peek()
        if token not in wanted:
            return ""
        self.place += 1
        return token

    def value(self) -> int:
        """Evaluate the whole expression."""
        if not self.tokens:
            return 0
        result = self._list()
        if self._peek():
            word = _is_name(self._peek()) or is_number(self._peek()[0])
            raise self._build_error(
                "syntax error in expression" if word else "syntax error: invalid arithmetic operator"
            )
        return result

    def _list(self) -> int:
        result = self._parse_assignment()
        while self._take(","):
            result = self._parse_assignment()
        return result

    def _parse_assignment(self) -> int:
        """Parse ``name = value``, ``name += value`` and the like, which are right-associative."""
        name = self._peek()
        following = self.tokens[self.place + 1] if self.place + 1 < len(self.tokens) else ""
        if not _is_name(name) or following not in _ASSIGNMENTS:
            return self._parse_ternary()
        self.place += 2
        self._deeper()
        value = self._parse_assignment()
        self.depth -= 1
        if following != "=":
            value = self._apply(following[:-1], self._value_of(name), value)
        self._set(name, value)
        return value

    def _set(self, name: str, value: int) -> None:
        if not self.skip_depth:
            self.assign(name, str(value))

    def _deeper(self) -> None:
        self.depth += 1
        if self.depth > _MAX_DEPTH:
            raise self._build_error("expression recursion level exceeded")

    def _value_of(self, name: str) -> int:
        if self.skip_depth:
            return 0
        text = self.variable(name) or "0"
        if re.fullmatch(r"-?[1-9]\d{0,17}|0", text):
            return int(text)
        if self.depth >= _MAX_DEPTH:
            raise self._build_error("expression recursion level exceeded", 1)
        return _Evaluator(text, self.variable, self.assign, self.depth + 1).value()

    def _parse_ternary(self) -> int:
        condition = self._parse_binary(0)
        if not self._take("?"):
            return condition
        yes = self._parse_operand(bool(condition), self._list)
        if not self._take(":"):
            raise self._build_error("`:' expected for conditional expression")
        no = self._parse_operand(not condition, self._parse_ternary)
        return yes if condition else no

    def _parse_operand(self, counts: bool, read: Callable[[], int]) -> int:
        """Read an operand. If `counts` is False, parse it without evaluating it."""
        self.skip_depth += not counts
        value = read()
        self.skip_depth -= not counts
        return value

    def _parse_binary(self, least: int) -> int:
        """Parse operands joined by binary operators whose precedence is at least `least`."""
        left = self._power()
        following = self.tokens[self.place + 1 : self.place + 2]
        if self._peek() in ("++", "--") and following and not _is_name(following[0]):  # two signs, not an increment
            start = self.starts[self.place]
            self.tokens[self.place : self.place + 1] = self._peek()
            self.starts[self.place : self.place + 1] = [start, start + 1]
        while (level := _PRECEDENCE.get(self._peek(), -1)) >= least:
            operator = self._take(self._peek())
            if operator in ("&&", "||"):
                counts = bool(left) == (operator == "&&")
                right = self._parse_operand(counts, lambda level=level: self._parse_binary(level + 1))  # type: ignore[misc]
                left = int(bool(right)) if counts else int(operator == "||")
            else:
                left = self._apply(operator, left, self._parse_binary(level + 1))
        return left

    def _apply(self, operator: str, left: int, right: int) -> int:
        if operator in ("/", "%") and right == 0:
            if self.skip_depth:
                return 0
            raise self._build_error("division by 0", 1)
        if operator == "/":
            return wrap_int64(abs(left) // abs(right) * (1 if (left < 0) == (right < 0) else -1))
        if operator == "%":
            return abs(left) % abs(right) * (-1 if left < 0 else 1)
        results: dict[str, Callable[[], int]] = {
            "+": lambda: left + right, "-": lambda: left - right, "*": lambda: left * right,
            "<<": lambda: left << right % 64, ">>": lambda: left >> right % 64, "&": lambda: left & right,
            "|": lambda: left | right, "^": lambda: left ^ right, "==": lambda: int(left == right),
            "!=": lambda: int(left != right), "<": lambda: int(left < right), ">": lambda: int(left > right),
            "<=": lambda: int(left <= right), ">=": lambda: int(left >= right),
        }  # fmt: skip
        return wrap_int64(results[operator]())

    def _power(self) -> int:
        base = self._parse_unary()
        if not self._take("**"):
            return base
        self._deeper()
        exponent = self._power()
        self.depth -= 1
        if exponent < 0:
            if self.skip_depth:
                return 0
            raise self._build_error("exponent less than 0", 1)
        return wrap_int64(pow(base, exponent, 2**64))

    def _parse_unary(self) -> int:
        token = self._peek()
        if not token:
            raise self._build_error("syntax error: operand expected")
        self.place += 1
        if token in ("++", "--") and _is_name(self._peek()):
            self.place += 1
            return self._step(self.tokens[self.place - 1], token, before=True)
        if token in ("-", "+", "!", "~", "++", "--"):
            self._deeper()
            value = self._parse_unary()
            self.depth -= 1
            return wrap_int64({"-": -value, "!": int(not value), "~": ~value}.get(token, value))
        return self._parse_primary(token)

    def _step(self, name: str, operator: str, *, before: bool) -> int:
        old = self._value_of(name)
        new = wrap_int64(old + (1 if operator == "++" else -1))
        self._set(name, new)
        return new if before else old

    def _parse_primary(self, token: str) -> int:
        if token == "(":
            self._deeper()
            value = self._list()
            self.depth -= 1
            if not self._take(")"):
                raise self._build_error("syntax error: missing `)'")
            return value
        if is_number(token[:1]):
            return wrap_int64(self._parse_number(token))
        if _is_name(token):
            if operator := self._take("++", "--"):
                return self._step(token, operator, before=False)
            return self._value_of(token)
        raise self._build_error("syntax error: operand expected", 1)

    def _parse_number(self, token: str) -> int:
        """Return the value of a decimal, ``0x`` hexadecimal, ``0`` octal or ``base#digits`` number."""
        if "#" in token:
            written, _, digits = token.partition("#")
            base = int(written[:3])
            if not 2 <= base <= 64:
                raise self._build_error("invalid arithmetic base", 1, ended=True)
        elif token[:2].lower() == "0x":
            base, digits = 16, token[2:]
        else:
            base, digits = (8, token[1:] or "0") if token[0] == "0" else (10, token)
        if base <= 36:  # Only larger bases need uppercase letters as digits of their own.
            digits = digits.lower()
        result = 0
        for digit in digits:
            worth = _DIGITS.find(digit)
            if worth < 0 or worth >= base:
                raise self._build_error("value too great for base", 1, ended=True)
            result = (result * base + worth) % 2**64
        return result


def _is_name(token: str) -> bool:
    return re.match(r"[A-Za-z_]", token) is not None
