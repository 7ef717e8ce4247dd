"""The GitHub workflows are well-formed and use only commands that exist."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from docs import publisher
from tests.support import ROOT

pytestmark = pytest.mark.packaging
GITHUB = ROOT / ".github"
WORKFLOWS = sorted((GITHUB / "workflows").glob("*.yml"))
CHOOSER = GITHUB / "ISSUE_TEMPLATE" / "config.yml"
FORMS = {
    "vendor.github-workflows": WORKFLOWS,
    "vendor.citation-file-format": [ROOT / "CITATION.cff"],
    "vendor.github-issue-forms": sorted(set((GITHUB / "ISSUE_TEMPLATE").glob("*.yml")) - {CHOOSER}),
    "vendor.github-issue-config": [CHOOSER],
}
RUNNER = {"awk", "bash", "cd", "docker", "echo", "exit", "gh", "git", "grep", "python", "python3", "test", "zip"}
"""The programs of GitHub's runners that the workflows use."""


@pytest.mark.parametrize("form", FORMS)
def test_the_files_have_the_form_that_github_reads(form: str) -> None:
    pytest.importorskip("check_jsonschema")
    assert FORMS[form]
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", form, *map(str, FORMS[form])]
    done = subprocess.run(command, capture_output=True, text=True)
    assert 0 == done.returncode, done.stdout + done.stderr


def jobs(path: Path) -> dict[str, Any]:
    """Return the jobs of a workflow, by name."""
    found: dict[str, Any] = yaml.safe_load(path.read_text(encoding="utf-8"))["jobs"]
    return found


def commands(path: Path) -> Iterator[list[str]]:
    """Yield the words of each simple command that a workflow runs."""
    for job in jobs(path).values():
        for step in job["steps"]:
            for line in re.sub(r"\\\n\s*", " ", step.get("run", "")).splitlines():
                words = shlex.split(line.strip("()"), comments=True)
                while words:
                    end = next((i for i, word in enumerate(words) if word in ("&&", "||", "|")), len(words))
                    yield words[:end]
                    words = words[end + 1 :]


@pytest.mark.parametrize("path", WORKFLOWS, ids=lambda path: path.stem)
def test_every_command_is_there(path: Path) -> None:
    """Each command is a runner program, or a project script with valid options."""
    pytest.importorskip("sphinx")  # docs/build.py imports it
    for words in commands(path):
        if "=" in words[0]:
            continue
        assert words[0] in RUNNER, words
        scripts = [word for word in words if re.fullmatch(r"[\w./-]+\.(py|toml|md|txt)|\.ci/\w+|binder/\w+", word)]
        assert [] == [word for word in scripts if not (ROOT / word).exists() and word != "notes.md"], words
        if words[0].startswith("python") and words[1].endswith("build.py"):
            usage = subprocess.run([sys.executable, ROOT / words[1], "--help"], capture_output=True, text=True).stdout
            assert [] == [word for word in words[2:] if word.startswith("--") and word not in usage]


@pytest.mark.parametrize("path", WORKFLOWS, ids=lambda path: path.stem)
def test_jobs_have_minimal_permissions_and_timeouts(path: Path) -> None:
    """Jobs declare their own write permissions and timeouts, and the repository name is not hard-coded."""
    text = path.read_text(encoding="utf-8")
    assert "permissions" in yaml.safe_load(text)
    assert all("timeout-minutes" in job for job in jobs(path).values())
    assert not set(publisher.publisher()) & set(re.findall(r"[\w-]+", text.replace("github.com/OWNER/NAME", "")))


def test_release_notes_come_from_the_changelog(tmp_path: Path) -> None:
    (step,) = [
        step["run"] for step in jobs(GITHUB / "workflows" / "release.yml")["build"]["steps"] if "awk" in str(step)
    ]
    (tmp_path / "CHANGELOG.md").write_text(
        "# Changes\n\n## 0.2.0\n\nnew\n\n## 0.1.0 (May)\n\nfirst\n\n## 0.0.1\n\nold\n"
    )
    subprocess.run(
        ["bash", "-c", step], cwd=tmp_path, env={"GITHUB_REF_NAME": "v0.1.0", "PATH": "/usr/bin:/bin"}, check=True
    )
    assert "first" == (tmp_path / "notes.md").read_text().strip()
