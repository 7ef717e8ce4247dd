"""The awk tokenizer. A slash starts a regular expression wherever an operator is not allowed."""

import re
from dataclasses import dataclass

from hasim.simulator.linux.programs.text.awk_values import AwkError

_TOKEN = re.compile(
    r"""(?P<blank>[ \t\r]+|\\\n|\#[^\n]*)|(?P<number>\d+\.?\d*(?:[eE][-+]?\d+)?|\.\d+)|(?P<name>[A-Za-z_]\w*)
    |(?P<string>"(?:[^"\\]|\\.)*")|(?P<mark>\n|\+\+|--|[-+*/%^]=|==|<=|>=|!=|!~|&&|\|\||[-+*/%^!<>~?:=,;(){}\[\]$|])""",
    re.VERBOSE | re.DOTALL,
)
WORDS = frozenset(
    {
        "BEGIN",
        "END",
        "if",
        "else",
        "while",
        "for",
        "in",
        "do",
        "print",
        "printf",
        "next",
        "exit",
        "break",
        "continue",
        "delete",
    }
)


@dataclass(frozen=True, slots=True)
class AwkToken:
    kind: str
    text: str


def tokenize(source: str) -> list[AwkToken]:
    tokens: list[AwkToken] = []
    position = 0
    while position < len(source):
        before = tokens[-1] if tokens else None
        value = before is not None and (before.kind in ("number", "string", "name") or before.text in (")", "]", "$"))
        if source[position] == "/" and not value:
            match = re.compile(r"/((?:[^/\\\n]|\\.|\[[^\]]*\])*)/").match(source, position)
            if match is None:
                raise AwkError(f"unterminated regexp at source line 1\n source line: {source}")
            tokens.append(AwkToken("regex", match[1].replace("\\/", "/")))
        else:
            match = _TOKEN.match(source, position)
            if match is None:
                raise AwkError(f"syntax error at source line 1 near {source[position : position + 10]}")
            if match.lastgroup != "blank":
                tokens.append(AwkToken(match.lastgroup or "", match[0]))
        position = match.end()
    return tokens


class AwkTokenReader:
    """A tokenizer with one token of lookahead."""

    def __init__(self, tokens: list[AwkToken]) -> None:
        self.tokens = tokens
        self.place = 0
        self.no_greater = False

    @property
    def _text(self) -> str:
        """Return the text of the current token if it is an operator or a reserved word, or else ""."""
        token = self._token
        return token.text if token.kind == "mark" or token.text in WORDS else ""

    @property
    def _token(self) -> AwkToken:
        return self.tokens[self.place] if self.place < len(self.tokens) else AwkToken("end", "")

    def _take(self, *texts: str) -> str:
        if self._text in texts and self._token.kind != "end":
            self.place += 1
            return self.tokens[self.place - 1].text
        return ""

    def _need(self, wanted: str) -> None:
        if not self._take(wanted):
            raise AwkError(f"syntax error at source line 1 near {self._token.text or 'end of program'}")

    def _skip(self, *texts: str) -> None:
        while self._take(*texts):
            pass
