"""Tests that the Binder and container images have consistent pins and can run the lessons."""

import os
import re
import shlex
import shutil
import subprocess
import sys
import tomllib
import zipfile
from importlib.resources import files
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest

from hasim.cli.hosted_lesson_links import build_content_links, build_launch_links
from scripts import browser

ROOT = Path(__file__).resolve().parents[2]
CONTENT_REPOSITORY = "https://git.invalid/you/lessons"


def copy_repository(target: Path) -> Path:
    """Copy the files that Binder uses. repo2docker rejects the links in a working copy's virtual environments."""
    for name in ("hasim", "notebooks", "binder"):
        shutil.copytree(ROOT / name, target / name, ignore=shutil.ignore_patterns("__pycache__", ".hasim"))
    for name in ("LICENSE", "README.md", "hatch_build.py", "pyproject.toml"):
        shutil.copy(ROOT / name, target)
    return target


def read_pins() -> dict[str, str]:
    text = (ROOT / "binder" / "requirements.txt").read_text(encoding="utf-8")
    return dict(re.findall(r"^([\w-]+)==(\S+)", text, re.MULTILINE))


def test_pins_have_hashes_and_no_urls() -> None:
    text = (ROOT / "binder" / "requirements.txt").read_text(encoding="utf-8")
    entries = re.split(r"^(?=[\w-]+==)", text, flags=re.MULTILINE)[1:]
    assert len(read_pins()) == len([entry for entry in entries if "--hash=sha256:" in entry])
    assert "://" not in text


def test_pins_satisfy_project_requirements() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    tools = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["build-system"]["requires"]
    for requirement in (*project["dependencies"], *tools):
        found = re.match(r"([\w-]+)>=([\d.]+)", requirement)
        assert found, requirement
        pinned = tuple(int(part) for part in re.findall(r"\d+", read_pins()[found[1].lower()]))
        assert pinned >= tuple(int(part) for part in found[2].split("."))


@pytest.mark.packaging
def test_repo2docker_generates_dockerfile(tmp_path: Path) -> None:
    pytest.importorskip("repo2docker")
    command = [sys.executable, "-m", "repo2docker", "--no-build", "--debug", str(copy_repository(tmp_path))]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stderr
    assert "./binder/postBuild" in result.stdout + result.stderr


def build_image_environment(prefix: Path, repository: Path) -> dict[str, str]:
    """Repeat repo2docker's steps in a virtual environment, and return the environment variables that activate it.

    The base image's packages are installed from wheels at the versions in repo2docker's conda lock file.
    """
    conda = Path(str(files("repo2docker"))) / "buildpacks" / "conda"
    version = (ROOT / "binder" / "runtime.txt").read_text(encoding="utf-8").strip().removeprefix("python-")
    lock = (conda / f"environment.py-{version}-linux-64.lock").read_text(encoding="utf-8")
    constraints = prefix.with_name("base-image.txt")
    locked = dict(re.findall(r"/([\w.-]+)-([\d.]+)-py[^-/]*\.(?:conda|tar)", lock))
    del locked["certifi"]  # It has only certificates, and an index may lack conda's release of them.
    constraints.write_text("".join(f"{name}=={number}\n" for name, number in locked.items()), encoding="utf-8")
    base = re.findall(r"(?m)^- ([\w-]+)==", (conda / f"environment.py-{version}.yml").read_text(encoding="utf-8"))
    assert "notebook" in base
    base = [name.removesuffix("-singleuser") for name in base]

    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    environment |= {"PATH": f"{prefix / 'bin'}{os.pathsep}{os.environ['PATH']}", "VIRTUAL_ENV": str(prefix)}
    uv = [sys.executable, "-m", "uv"]
    target = ["--python", str(prefix)]
    for command in (
        [*uv, "venv", "--python", version, str(prefix)],
        [*uv, "pip", "install", *target, "--constraint", str(constraints), "pip", *base],
        [*uv, "pip", "install", *target, "--requirement", "binder/requirements.txt"],
        ["bash", "binder/postBuild"],
        ["python", "-m", "pip", "check"],
    ):
        done = subprocess.run(command, cwd=repository, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
    return environment


def publish_lesson(folder: Path, environment: dict[str, str]) -> dict[str, str]:
    """Commit a student copy, and return the variables that make Git find it at `CONTENT_REPOSITORY`."""
    folder.mkdir()
    for command in (
        "hasim new week3.md",
        "hasim build week3.md --student 'hand out'",
        "git init",
        "git add 'hand out'",
        "git -c user.name=you -c user.email=you@example.org commit -m Add",
    ):
        subprocess.run(shlex.split(command), cwd=folder, env=environment, check=True, capture_output=True)
    key = f"url.{folder.as_uri()}.insteadOf"
    return {"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": key, "GIT_CONFIG_VALUE_0": CONTENT_REPOSITORY}


@pytest.mark.browser
@pytest.mark.exhaustive
def test_binder_links_open_installed_and_pulled_lesson_on_one_server(page: Any, tmp_path: Path) -> None:
    pytest.importorskip("repo2docker")
    pytest.importorskip("uv")
    home = copy_repository(tmp_path / "home")
    environment = build_image_environment(tmp_path / "env", home) | {"HOME": str(home)}
    environment |= publish_lesson(tmp_path / "lessons", environment)
    port = browser.find_free_port()
    command = ["jupyterlab", f"--port={port}", "--IdentityProvider.token=secret", "--allow-root", "--no-browser"]
    installed, pulled = (
        parse_qs(urlsplit(links.binder).query)["urlpath"][0]
        for links in (
            build_launch_links("o", "n", "main", "en/01-failover.ipynb"),
            build_content_links("o", "n", "main", CONTENT_REPOSITORY, "hand out/week3.ipynb"),
        )
    )
    with (tmp_path / "server.log").open("w") as log:
        server = subprocess.Popen(["python", "-m", *command], cwd=home, env=environment, stdout=log, stderr=log)
    try:
        browser.wait_for_server(f"http://127.0.0.1:{port}/api/status", server, tmp_path / "server.log")
        page.goto(f"http://127.0.0.1:{port}/{installed}?token=secret")
        page.wait_for_selector("[data-hasim-stage] .hasim-diagram", timeout=180_000)
        assert "node1" in page.inner_text(".hasim-client")
        page.wait_for_selector(browser.PLOT, timeout=180_000)

        page.on("dialog", lambda dialog: dialog.accept())
        page.goto(f"http://127.0.0.1:{port}/{pulled}&token=secret")
        # The first lesson is restored in a hidden tab, with its own diagram.
        notebook = page.locator(".jp-NotebookPanel:visible", has_text="Standby mode")
        notebook.get_by_role("button", name="Start", exact=True).click(timeout=180_000)
        assert "node1" in page.locator("[data-hasim-stage] .hasim-client:visible").inner_text(timeout=180_000)
    finally:
        server.terminate()
        server.wait(30)


def parse_containerfile() -> list[tuple[str, str]]:
    """Return the instructions of the Containerfile as (keyword, arguments) pairs."""
    text = (ROOT / "binder" / "Containerfile").read_text(encoding="utf-8")
    lines = re.sub(r"\\\n", " ", re.sub(r"^#.*\n", "", text, flags=re.MULTILINE)).splitlines()
    return [(name, rest) for line in lines if line.strip() for name, _, rest in [line.partition(" ")]]


def test_container_uses_pins_and_non_root_user() -> None:
    steps = parse_containerfile()
    version = (ROOT / ".python-version").read_text(encoding="utf-8").strip()
    assert f"python:{version}-" in steps[0][1]
    installs = [rest for name, rest in steps if name == "RUN" and "pip install" in rest]
    installs += [
        line
        for line in (ROOT / "binder" / "postBuild").read_text(encoding="utf-8").splitlines()
        if "pip install" in line
    ]
    for rest in installs:
        assert "--require-hashes" in rest or {"--no-deps", "--no-build-isolation"} <= {*rest.split()}
    assert len(installs) == 3
    users = [rest for name, rest in steps if name == "USER"]
    assert users[-1] not in ("root", "0")
    assert ("CMD", '["hasim", "lab"]') == steps[-1]


@pytest.mark.packaging
def test_files_copied_to_container_build_wheel(tmp_path: Path) -> None:
    """The wheel must also exclude checkpoints and autosave files next to the lessons."""
    pytest.importorskip("build")
    for name, rest in parse_containerfile():
        *sources, target = rest.split() if name == "COPY" else ["", ""]
        if not target.startswith("/tmp/hasim"):
            continue
        folder = tmp_path / Path(target).relative_to("/tmp/hasim")
        for source in (ROOT / each for each in sources):
            if source.is_dir():
                shutil.copytree(source, folder, ignore=shutil.ignore_patterns("__pycache__", "*.jsonl"))
            else:
                shutil.copyfile(source, folder / source.name)
    (tmp_path / "notebooks" / "en" / ".ipynb_checkpoints").mkdir(exist_ok=True)
    strays = [".ipynb_checkpoints/01-failover-checkpoint.ipynb", "01-failover.5f0c29aa.hasim.jsonl"]
    for stray in strays:
        (tmp_path / "notebooks" / "en" / stray).write_text("mine")
    command = [sys.executable, "-m", "build", "--wheel", "--no-isolation", str(tmp_path)]
    done = subprocess.run(command, capture_output=True, text=True)
    assert 0 == done.returncode, done.stdout + done.stderr
    (wheel,) = (tmp_path / "dist").glob("*.whl")
    names = zipfile.ZipFile(wheel).namelist()
    assert "hasim/_notebooks/en/01-failover.ipynb" in names
    assert [] == [name for name in names if name.endswith(tuple(strays))]
