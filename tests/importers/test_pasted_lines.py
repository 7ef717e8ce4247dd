"""Prompts in a script, and options that only look like passwords."""

import pytest

from hasim.core.cib.secrets import mask_text, mask_value
from hasim.importers.pcs_commands import extract_script

CREATE = "pcs resource create vip ocf:pacemaker:Dummy"
ORDER = "pcs constraint order vip then web"


@pytest.mark.parametrize("prompt", ["[root@node1 ~]# ", "root@node1:~# ", "node1:~ # ", "node1# ", "$ "])
def test_line_with_a_prompt_is_applied(prompt: str) -> None:
    assert extract_script(f"{CREATE}\n{prompt}{ORDER}") == f"{CREATE}\n{ORDER}"
    assert extract_script(f"{CREATE}\n{prompt}{ORDER} \\\n> id=o") == f"{CREATE}\n{ORDER} \\\nid=o"


def test_comment_in_a_script_stays_a_comment() -> None:
    assert extract_script(f"{CREATE}\n# {ORDER}") == f"{CREATE}\n# {ORDER}"


def test_setup_without_a_prompt_is_kept() -> None:
    setup = "pcs cluster setup web a b"
    assert extract_script(f"{setup}\nSuccess\n# {CREATE}") == f"{setup}\n{CREATE}"


@pytest.mark.parametrize(
    "value", ["--bind-address=192.0.2.40", "--bind-address=0.0.0.0 --port=3307", "ps -p 1", "ps -p $(cat /run/a.pid)"]
)
def test_known_arguments_are_not_masked(value: str) -> None:
    assert mask_value("monitor_cmd", value) == mask_text(value) == value


@pytest.mark.parametrize("value", ["--bind-address=::1 --auth=hunter2", "ps -p 1; check hunter2", "ps -p $(x hunter2)"])
def test_unknown_arguments_are_masked(value: str) -> None:
    assert "hunter2" not in mask_value("monitor_cmd", value)
