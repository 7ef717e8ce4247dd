"""Keyboard navigation and playback on the incident page."""

from __future__ import annotations

from html import escape
from pathlib import Path
from typing import Any

import pytest

from hasim.export.incident_page import render_incident_page
from hasim.importers.pe_inputs import RecordedIncident, read_incident
from hasim.session import Session
from tests.support.pe_inputs import export_pe_inputs


def test_incident_without_transitions_raises() -> None:
    with pytest.raises(ValueError, match="at least one transition"):
        render_incident_page(RecordedIncident(()), "en")


@pytest.mark.browser
def test_arrow_keys_step_through_transitions(lab_page: Any, tmp_path: Path) -> None:
    session = Session("tutorial")
    for line in ("pkill -9 httpd", "crm node standby node1"):
        session.run("node1", line)
        session.settle()
    file = tmp_path / "incident.html"
    file.write_text(render_incident_page(read_incident(export_pe_inputs(session)), "ja"), encoding="utf-8")
    page = lab_page.page
    page.emulate_media(reduced_motion="no-preference")
    page.goto(file.as_uri())
    page.wait_for_selector("details.current[open]")
    assert "ここから記録が始まります" in page.inner_text(".hasim-caption")
    for _ in range(20):
        page.keyboard.press("ArrowRight")
    page.wait_for_selector("[data-node='node2'] [data-key='httpd']")
    assert "スタンバイ" in page.inner_text("details.current[open]")
    assert "hasim lab --cib node1/pe-input-" in page.inner_text("details.current[open]")
    assert "httpd（node1）: 1。" in page.get_attribute("#cluster-view #plot img", "alt")
    lab_page.photograph("incident")
    page.click("#transitions summary >> nth=0")
    page.wait_for_selector("[data-node='node1'] [data-key='httpd']")
    lab_page.click_and_observe(".hasim-replay", "() => !!document.querySelector('[data-hasim-playing=true]')")


def test_hostile_names_are_escaped() -> None:
    hostile = "</script><img src=x onerror=alert(1)>"
    session = Session("tutorial")
    session.kill("httpd")
    xml = read_incident(export_pe_inputs(session)).transitions[-1].cib.text().replace("node1", escape(hostile))
    incident = read_incident([(f"{hostile}/pe-input-1.xml", xml.encode), (f"{hostile}/pe-input-2.xml", bytes)])
    html = render_incident_page(incident, "en")
    assert len(incident.transitions) == len(incident.skipped) == 1
    assert escape(hostile) in html
    assert "<img src=x" not in html
    assert html.count("</script>") == 2
