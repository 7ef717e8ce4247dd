"""The page of a recorded incident, in a browser: the arrow keys go through it, and it plays."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from hasim.export.incident_page import render_incident_page
from hasim.importers.pe_inputs import RecordedIncident, read_incident
from hasim.session import Session
from tests.support.pe_inputs import export_pe_inputs


def test_an_incident_without_decisions_has_no_page() -> None:
    with pytest.raises(ValueError, match="no decisions"):
        render_incident_page(RecordedIncident(()), "en")


@pytest.mark.browser
def test_the_keys_go_from_decision_to_decision(journey: Any, tmp_path: Path) -> None:
    session = Session("tutorial")
    for line in ("pkill -9 httpd", "crm node standby node1"):
        session.run("node1", line)
        session.settle()
    file = tmp_path / "incident.html"
    file.write_text(render_incident_page(read_incident(export_pe_inputs(session)), "ja"), encoding="utf-8")
    shown = journey.page
    shown.emulate_media(reduced_motion="no-preference")
    shown.goto(file.as_uri())
    shown.wait_for_selector("details.current[open]")
    assert "ここから記録が始まります" in shown.inner_text(".hs-caption")
    for _ in range(20):
        shown.keyboard.press("ArrowRight")
    shown.wait_for_selector("[data-node='node2'] [data-key='httpd']")
    assert "スタンバイ" in shown.inner_text("details.current[open]")
    assert "hasim lab --cib node1/pe-input-" in shown.inner_text("details.current[open]")
    assert "httpd（node1）: 1。" in shown.get_attribute("#cluster-view #plot img", "alt")
    journey.photograph("incident")
    shown.click("details summary >> nth=0")
    shown.wait_for_selector("[data-node='node1'] [data-key='httpd']")
    journey.click_and_observe(".hs-replay", "() => !!document.querySelector('[data-hasim-playing=true]')")
