"""Tests that a remedy removes all the constraints left by a move or ban."""

import pytest

from hasim.session import Session

pytestmark = pytest.mark.slow


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
@pytest.mark.parametrize("made", ["crm resource ban web node2", "crm resource move web node1 force"])
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_remedy_clears_cli_constraints(made: str, dialect: str, tools: str) -> None:
    session = Session("tutorial", dialect=dialect)
    if "move" in made:
        session.run("node1", "crm resource move web node2 force")
        session.settle()
        session.run("node1", "crm resource unmove web")
    session.run("node1", made)
    session.settle()
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    assert session.running()["httpd"] == []
    verb = "unmove" if dialect == "1.1" else "clear"
    words = {"crm": f"crm resource {verb} web", "pcs": "pcs resource clear web"}[tools]
    (found,) = [remedy for remedy in session.why("httpd").remedies if words in (*remedy.commands, *remedy.pcs)]
    assert "cli-ban-web-on-node2" in found.describe("en")
    assert any(words in warning for finding in session.diagnose() for warning in finding.format_lines())
    result = session.run("node1", words)
    assert result.exit == 0
    assert "deprecated" not in str(result)
    session.settle()
    assert session.running()["httpd"] == ["node2"]
    assert "cli-" not in session.run("node1", "cibadmin -Q -o constraints").stdout
