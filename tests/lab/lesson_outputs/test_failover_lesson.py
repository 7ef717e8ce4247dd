"""Tests that the cell outputs of lesson 1 match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output

RUNS = {"en": "httpd runs on {}", "ja": "httpd は {} で稼働しています"}
NOWHERE = {"en": "httpd is not running on any node", "ja": "httpd はどのノードでも稼働していません"}
FAIL_COUNT = {"en": "fail count of httpd on node1 is 3", "ja": "node1 での httpd のフェイルカウントは 3 です"}
STAYS_DOWN = {"en": "stays down until manual recovery", "ja": "手動で復旧するまで停止したままです"}
STARTED = {"en": "httpd started on node2", "ja": "httpd が node2 で起動"}


@pytest.mark.parametrize("lang", ["en", pytest.param("ja", marks=pytest.mark.slow)])
def test_output_matches_text(lang: str, lessons: LessonRunner) -> None:
    notebook = lessons.run(lang, "01-failover.ipynb")
    on_node2 = RUNS[lang].format("node2")
    assert on_node2 in get_cell_output(notebook, "kill-3")
    assert NOWHERE[lang] in get_cell_output(notebook, "kill-node2-3")
    assert "1 received" in get_cell_output(notebook, "treacherous")
    assert "Connection refused" in get_cell_output(notebook, "treacherous")
    assert get_cell_output(notebook, "mon-both").count("fail-count=3 ") == 2
    status = " ".join(get_cell_output(notebook, "mon-both").split())
    for text in ("Current DC:", "Node List: * Online: [ node1 node2 ]", "Full List of Resources:", "apache): Stopped"):
        assert text in status
    for text in ("IPaddr2): Started node2", "Migration Summary:", "Failed Resource Actions:", "'not running'"):
        assert text in status
    assert FAIL_COUNT[lang] in get_cell_output(notebook, "cleanup-node2")
    assert STARTED[lang] in get_check_output(notebook, "cleanup-node2")
    assert "Move constraint created for web to node1" in get_cell_output(notebook, "move-force")
    assert STAYS_DOWN[lang] in get_cell_output(notebook, "trap-3")
    assert "cli-ban-web-on-node2 web role=Started -inf: node2" in get_cell_output(notebook, "show")
    assert STARTED[lang] in get_check_output(notebook, "unmove")
