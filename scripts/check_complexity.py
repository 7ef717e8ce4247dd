"""Report the functions that are too complex, and the loops that run over a conditional expression.

Usage: ``python -m scripts.check_complexity FILE...``. pre-commit passes it the modules of the package.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

from radon.visitors import ComplexityVisitor

MAX_COMPLEXITY = 20
"""The highest cyclomatic complexity of a function, as radon counts it."""
EXEMPT_PACKAGE = "simulator"
"""Its functions follow the options and the branches of the real programs, so they may be more complex."""


def find_complex_functions(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yield the line and a message for each function or method above `MAX_COMPLEXITY`."""
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            (function,) = ComplexityVisitor.from_ast(node).functions
            if function.complexity > MAX_COMPLEXITY:
                yield node.lineno, f"{node.name} has a complexity of {function.complexity} (at most {MAX_COMPLEXITY})"


def find_conditional_loops(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yield the line and a message for each loop or comprehension of the form ``for x in a if b else c``."""
    for node in ast.walk(tree):
        if isinstance(node, ast.For | ast.AsyncFor | ast.comprehension) and isinstance(node.iter, ast.IfExp):
            yield node.iter.lineno, "the loop runs over a conditional expression; test the condition before it"


def main(names: list[str]) -> int:
    """Print the findings in some files, and return the exit status."""
    status = 0
    for path in map(Path, names):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        findings = list(find_conditional_loops(tree))
        if EXEMPT_PACKAGE not in path.parts:
            findings += find_complex_functions(tree)
        for line, message in sorted(findings):
            print(f"{path}:{line}: {message}")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
