"""Generate random command lines, both typical and unusual, for comparison with the real bash.

The commands do not modify anything outside their working directory. They never change directory, and they write only to
files with plain names.
"""

import re
from random import Random

FILES = {
    "hosts": "127.0.0.1 localhost\n192.168.0.201 node1\n192.168.0.202 node2\n",
    "a.conf": "one\ntwo\nthree\n",
    "b.conf": "alpha beta\ngamma\n",
    "numbers": "3\n10\n1\n2\n",
    "log": "May 03 09:46:48 node1 httpd: error 404\nMay 03 09:46:49 node2 pacemakerd: notice: started\n"
    "May 04 10:00:00 node1 crmd: ERROR lost\n",
}


def _split_items(text: str) -> list[str]:
    """Split a text on runs of two or more whitespace characters."""
    return re.split(r"\s{2,}", text.strip())


_PREAMBLES = [
    '', '', 'x=abcabc; ', 'x="a b  c"; y=2; ', 's=/etc/httpd/conf.d/x.conf; ', 'set -- one "two three"; ',
    'i=3; n=7; ', 'x="*"; ',
]  # fmt: skip
_NUMBERS = _split_items(r"""
    0  1  2  3  5  7  10  -1  08  010  0x1f  9223372036854775807  100
""")
_VARIABLES = _split_items(r"""
    x  y  i  n  unset  s  HOME
""")
_PLAIN = [
    'a', 'b', 'node1', 'foo', 'a.conf', 'hosts', '*.conf', '?.conf', '*', '[ab].conf', 'x=1', '-n', '--',
    '/etc', '.', 'a/b/c.txt', '{a,b}', '{1..3}', 'a{x,y}z', '{3..1}', '~', "''", '""', '\\*', 'a\\ b',
    '{01..3}', '{a..e..2}', '%s', '1,2',
]  # fmt: skip
_QUOTED = [
    '"a b"', '"a  $x  b"', '"$((1+2))"', '"it\'s"', '"\\$x"', '"\\n"', '"*"', "'a b'", "'$x'", "'*'", '\'a"b\'',
    "'\\n'",
]  # fmt: skip
_OPERATORS = _split_items(r"""
    :-d  -d  :+alt  +alt  #a  ##*/  %c  %%b*  /a/X  //a/X  ^  ^^  ,  ,,  %c  :1  :1:2  :0:-1  /#a/X  /%c/X
    //[ab]/-  #*[a-b]  %?  //b*/Q  /a
""")
_OTHERS = _split_items(r"""
    ${#x}  $#  $?  $@  $*  "$@"  "$*"  $1  ${x}y  ${y: -2}
""")
_BINARY = [
    ' + ', '-', ' * ', '/', '%', '**', '<<', '>>', '<', '>', '==', '!=', '&&', '||', '&', '|', '^', ',', '<=',
]  # fmt: skip
_CHANGES = _split_items(r"""
    i++  ++i  n--  --n  i=5  n+=2  i*=3  n=i=4
""")
_EXPRESSIONS = _split_items(r"""
    ^a  a$  [0-9]+  ^[[:alpha:]]+[0-9]$  (a|b)+  a.b  .*  o+  node[12]  \.  x*  ^$  (.)\1  [^a]  a{2}  n(.)d
    "a.b"  [[:space:]]  e?r
""")
_GLOBS = _split_items(r"""
    a*  *o*  [a-c]*  "a*"  node?  $x  *  ?  "$x"*
""")
_FILE_TESTS = _split_items(r"""
    -f a.conf  -d .  -z "$x"  -n "$x"  -e none  -s hosts  $x  -v x
""")
_PRINTF = [
    '%s\\n', '%d|', '%5s|%-5s|', '%03d ', '%x %o\\n', '%s %s\\n', '%b', '%.3g\\n', '%.2s', '%q ', '%+d', '%*d',
    '%i%%\\n', '%e ', '%g ', 'a\\tb\\n', '%5d|', '%-4d|', '%u', '%X', '%#x',
]  # fmt: skip
_GREP = _split_items(r"""
    a  node  e  ^1  [0-9]*  o$  .  error  two\|one  (a|o)  [[:digit:]]\+  n.  (.)\1  o+  t\?w  e{2}
""")
_SED = _split_items(r"""
    s/a/X/  s/[0-9]*/N/g  2d  $d  1,2p  /o/d  s/\(.\)\(.\)/\2\1/  /a/,/t/d  s/o/&&/g  1!d  s/.*/"&"/
    2q  s/a\|b/-/g  /^$/d  s/ \+/_/g  s/x*/-/g  1i\top  a end  2,$s/e/E/2  s/E/_/I  =
    s/(a|o)+/<&>/g  n;d  /two/{s/t/T/;p}
""")
_AWK = _split_items(r"""
    {print $1}  {print $NF}  NR==2  /o/{print NR": "$0}  {s+=$1}END{print s}  BEGIN{print 1/4, 2^10, 7%3}
    {gsub(/o/,"0");print}  {printf "%s-%d\n",$1,NR}  $1>2  {a[$1]++}END{for(k in a)n++;print n}
    {print toupper(substr($1,1,2))}  !/a/  {$1="x";print}  NF>1{print $2,$1}
    {n=split($0,q,"[ :]+");print n,q[1]}  {if($1~/^[0-9]+$/)print "n";else print "t"}  NR==1,NR==2
    {print index($0,"o"), match($0,/e+/), RSTART, RLENGTH}  BEGIN{while(i<3){i++;if(i==2)continue;print i}}
    {sub(/a+/,"[&]")}1  BEGIN{print 10 < 9, "10" < "9", 1==1.0, 5 " items", 2^5000}
""")
_READERS = _split_items(r"""
    cat  head -n 2  tail -n 1  wc -l <  sort  sort -n  sort -r  uniq  tac  nl  tail -n +2  wc  cut -d" " -f1
    cut -c1-3  sort -k2  sort -u  head -c 5  cat -n  cut -d. -f2-
""")
_FILTERS = _split_items(r"""
    cat  wc -l  sort  head -n 2  grep -v a  tr -d a  sed -n 2p  awk '{print NR,$0}'  xargs echo
    xargs -n1 echo k
""")
_OUTPUTS = [
    ' > new; cat new', ' >> hosts; tail -n1 hosts', ' >&2', ' 2>&1', ' | tr a-z A-Z', ' <a.conf',
    ' &> /dev/null', ' | { read x; echo "[$x]"; }', ' | while read a b; do echo "$b-$a"; done',
    ' | tee t | wc -l', ' > /none/x',
]  # fmt: skip
_SMALL = _split_items(r"""
    seq 3  seq 1 2 7  seq 3 -1 1  seq -w 8 10  seq 1 .5 2  basename /a/b.txt .txt  dirname /a/b/c  true  false
    :  tr a-z A-Z < a.conf  tr -s 'e' < a.conf  shift  unset x  export x=5  eval echo \$x  let i=3+4  IFS=:
    IFS=,  set -e  set -f  exit 3  break  continue  x+=b  cd none  f  printf -v x %03d 7  y=`echo a b`
""")


class CommandLineGenerator:
    """A seeded generator of random command lines."""

    def __init__(self, seed: int) -> None:
        self.random = Random(seed)

    def line(self) -> str:
        """Generate a command line, preceded by optional variable assignments."""
        return self._pick(_PREAMBLES) + self.command(3)

    def _pick(self, choices: list[str]) -> str:
        return self.random.choice(choices)

    def word(self, depth: int = 2) -> str:
        """Generate a plain, quoted, or expanded argument."""
        kind = self.random.random()
        if kind < 0.5 or not depth:
            return self._pick([*_PLAIN, *_QUOTED, f"${self._pick(_VARIABLES)}", f'"${self._pick(_VARIABLES)}"'])
        if kind < 0.6:
            return f"$(({self.arithmetic(depth)}))"
        if kind < 0.68:
            return f"$({self.command(depth - 1)})"
        if kind < 0.93:
            return f"${{{self._pick(_VARIABLES)}{self._pick(_OPERATORS)}}}"
        return self._pick(_OTHERS)

    def arithmetic(self, depth: int = 2) -> str:
        """Generate an arithmetic expression, which may be invalid."""
        kind = self.random.random()
        if not depth or kind < 0.3:
            return self._pick([*_NUMBERS, *_VARIABLES, "$" + self._pick(_VARIABLES)])
        left, right = self.arithmetic(depth - 1), self.arithmetic(depth - 1)
        if kind < 0.7:
            return left + self._pick(_BINARY) + right
        return self._pick(
            [f"({left})", f"-{left}", f"!{left}", f"~{left}", f"{left}?{right}:{left}", self._pick(_CHANGES)]
        )

    def condition(self, depth: int = 2) -> str:
        """Generate a condition for ``[[ ]]``."""
        kind, left = self.random.random(), self._pick(["a", "$x", "$y", '"$s"', "node1", "*", "''", "7"])
        if depth and kind < 0.25:
            inner = self.condition(depth - 1)
            return self._pick(
                [f"{inner} && {self.condition(0)}", f"{inner} || {self.condition(0)}", f"! {inner}", f"( {inner} )"]
            )
        if kind < 0.45:
            return f"{left} {self._pick(['==', '!=', '='])} {self._pick(_GLOBS)}"
        if kind < 0.65:
            return f"{left} =~ {self._pick(_EXPRESSIONS)}"
        if kind < 0.85:
            operator = self._pick(["-eq", "-lt", "-ge", "-ne", "<", ">"])
            return f"{left} {operator} {self._pick([*_NUMBERS, '$i', '1+1', 'n'])}"
        return self._pick(_FILE_TESTS)

    def simple(self, depth: int) -> str:
        """Generate a simple command, whose arguments may contain command substitutions."""
        words = " ".join(self.word(depth) for _ in range(self.random.randrange(4)))
        file = self._pick([*FILES, "log", "none"])
        switch = self._pick(
            ["", "-v ", "-c ", "-n ", "-i ", "-o ", "-w ", "-E ", "-x ", "-oE ", "-q ", "-l ", "-A1 ", "-vc "]
        )
        return self._pick(
            [
                f"echo {words}",
                f"echo {words}",
                f"printf '{self._pick(_PRINTF)}' {words}",
                f"{self._pick(_VARIABLES[:5])}={self.word(depth)}",
                f"[ {self.word(0)} {self._pick(['=', '!=', '-eq', '-lt'])} {self.word(0)} ]",
                f"[ {self._pick(_FILE_TESTS)} ]",
                f"[[ {self.condition()} ]]",
                f"(({self.arithmetic()}))",
                f"grep {switch}'{self._pick(_GREP)}' {file}",
                f"sed {self._pick(['', '-n ', '-E '])}'{self._pick(_SED)}' {file}",
                f"awk {self._pick(['', '-F: ', '-F. ', '-v k=3 '])}'{self._pick(_AWK)}' {file}",
                f"{self._pick(_READERS)} {file}",
                self._pick(_SMALL),
                f"read {self._pick(['x', 'x y', '-r x'])} <<< {self.word(0)}",
                f"echo {self.word(depth)}{self._pick(_OUTPUTS)}",
            ]
        )

    def command(self, depth: int) -> str:
        """Generate a simple or compound command."""
        if not depth or self.random.random() < 0.4:
            return self.simple(depth)
        one, other, word = self.command(depth - 1), self.command(depth - 1), self.word(0)
        return self._pick(
            [
                one + self._pick(["; ", " && ", " || ", "\n"]) + other,
                f"for i in {word} {self.word(0)}; do {one}; done",
                f"if {one}; then {other}; fi",
                f"if {one}; then {other}; else {self.simple(0)}; fi",
                f"case {word} in {self._pick(['a*', '*o*', '[a-c]|b', '?'])}) {one};; *) {other};; esac",
                f"({one})",
                f"{{ {one}; }}",
                f"f() {{ {one}; }}; f {word}",
                f"k=0; while [ $k -lt 3 ]; do k=$((k+1)); {one}; done",
                f"for ((j=0; j<2; j++)); do {one}; done",
                f"{one} | {self._pick(_FILTERS)}",
                f"! {one}",
                f"cat <<{self._pick(['EOF', chr(34) + 'EOF' + chr(34)])}\n{word} {self.word(1)}\nEOF\n{one}",
            ]
        )
