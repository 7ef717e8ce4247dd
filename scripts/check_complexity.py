"""Report the functions that are too complex, and the loops that run over a conditional expression.

Usage: ``python -m scripts.check_complexity FILE...``. pre-commit passes it the modules of the package.
"""

import ast
import sys
from collections.abc import Collection, Iterator
from pathlib import Path

from radon.visitors import ComplexityVisitor

from scripts import ROOT

MAX_COMPLEXITY = 20
"""The highest cyclomatic complexity of a function, as radon counts it."""
FLAT_DISPATCHES = {
    "hasim/simulator/linux/programs/system/iptables.py": {"iptables", "ufw"},
    "hasim/simulator/linux/programs/system/nmcli.py": {"nmcli"},
    "hasim/simulator/linux/programs/system/processes.py": {"ps"},
    "hasim/simulator/stack/status/event_text.py": {"_select_message"},
    "hasim/simulator/tools/pcs/status/query.py": {"query_resource"},
}
"""The exempt functions by module. Each has one short branch per case, which is easier to read in one piece."""


def find_complex_functions(tree: ast.Module, exempt: Collection[str]) -> Iterator[tuple[int, str]]:
    """Yield the line and a message for each function above `MAX_COMPLEXITY`, and for each needless exemption."""
    stale = set(exempt)
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            (function,) = ComplexityVisitor.from_ast(node).functions
            if function.complexity <= MAX_COMPLEXITY:
                continue
            stale.discard(node.name)
            if node.name not in exempt:
                yield node.lineno, f"{node.name} has a complexity of {function.complexity} (at most {MAX_COMPLEXITY})"
    for name in stale:
        yield 1, f"{name} is gone or simple enough; remove it from FLAT_DISPATCHES"


def find_conditional_loops(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yield the line and a message for each loop or comprehension of the form ``for x in a if b else c``."""
    for node in ast.walk(tree):
        if isinstance(node, ast.For | ast.AsyncFor | ast.comprehension) and isinstance(node.iter, ast.IfExp):
            yield node.iter.lineno, "the loop runs over a conditional expression; test the condition before it"


def main(names: list[str]) -> int:
    """Print the findings in some files, and return the exit status."""
    status = 0
    exemptions = {(ROOT / name).resolve(): functions for name, functions in FLAT_DISPATCHES.items()}
    for path in exemptions:
        if not path.exists():  # pre-commit does not pass deleted files.
            print(f"{path}: the module is gone; remove it from FLAT_DISPATCHES")
            status = 1
    for path in map(Path, names):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        findings = list(find_conditional_loops(tree))
        findings += find_complex_functions(tree, exemptions.get(path.resolve(), ()))
        for line, message in sorted(findings):
            print(f"{path}:{line}: {message}")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
