"""Tests for the Binder, JupyterHub and JupyterLite links to a lesson."""

import re
import shutil
from pathlib import Path
from urllib.parse import parse_qs, unquote, urlsplit

import pytest

from docs import publisher
from hasim.cli import main
from hasim.cli.hosted_lesson_links import (
    PLACEHOLDER,
    LaunchLinkError,
    build_content_links,
    build_launch_links,
    build_pages_url,
    find_repository,
)
from hasim.replay.files.share_link import decode_link, is_link
from hasim.session import Session
from tests.support import ROOT

LESSON = "ja/05-scores-and-constraints.ipynb"


def test_binder_link_includes_branch_and_lesson() -> None:
    link = urlsplit(build_launch_links("some-one", "hasim", "try/this", LESSON).binder)
    assert ["", "v2", "gh", "some-one", "hasim", "try/this"] == [unquote(part) for part in link.path.split("/")]
    assert {"urlpath": [f"lab/tree/notebooks/{LESSON}"]} == parse_qs(link.query)


def test_hub_link_pulls_repository_and_opens_lesson() -> None:
    link = urlsplit(
        build_launch_links("some-one", "hasim", "try/this", LESSON, hub="https://hub.example.org/base/").hub
    )
    assert ("hub.example.org", "/base/hub/user-redirect/git-pull") == (link.netloc, link.path)
    query = parse_qs(link.query)
    assert ["try/this"] == query["branch"]
    assert query["repo"][0].endswith("/some-one/hasim")
    assert [f"lab/tree/hasim/notebooks/{LESSON}"] == query["urlpath"]


def print_session_links(session: Session, folder: Path) -> int:
    session.save(folder / "s.jsonl")
    options = ["--owner", "o", "--name", "n", "--hub", "https://hub.example.org", "--lang", "en"]
    return main(["link", "--session", str(folder / "s.jsonl"), *options])


def test_session_links_carry_masked_session(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    session = Session("bare")
    session.run("node1", "mysql -pCANARY")
    assert print_session_links(session, tmp_path) == 0
    urls = [line.split()[-1] for line in capsys.readouterr().out.splitlines()]
    assert all(is_link(url) and "-pREDACTED1" in decode_link(url) for url in urls)
    binder, hub, lite, local = map(urlsplit, urls)
    assert (hub.path, lite.path, local.path) == ("/hub/user-redirect/lab", "/n/live/lab/index.html", "/lab")
    # BinderHub resolves `urlpath` against the URL of the new server, and adds a token to its query.
    assert parse_qs(binder.query) == {"urlpath": [f"lab?{local.query}"]}


@pytest.mark.parametrize(("size", "link_count", "status"), [(300, 2, 0), (1000, 0, 65)])
def test_large_session_is_offered_as_file(
    size: int, link_count: int, status: int, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    session = Session("bare")
    session.write("node1", "/root/x", str([hash((1, each)) for each in range(size)]))
    assert print_session_links(session, tmp_path) == status
    out, err = capsys.readouterr()
    assert len(out.splitlines()) == link_count
    assert "Binder" in err
    assert "hasim lab FILE" in err


def test_own_lesson_is_pulled_into_the_binder_image(capsys: pytest.CaptureFixture[str]) -> None:
    repository = "https://git.example.org/you/notebooks.git"
    options = ["--content-repo", repository, "--lesson", "a b/week3.ipynb", "--content-branch", "2027/spring"]
    assert 0 == main(["link", "--owner", "o", "--name", "n", "--hub", "https://hub.example.org", *options])
    binder, hub = (urlsplit(line.split()[-1]) for line in capsys.readouterr().out.splitlines())
    assert "/v2/gh/o/n/main" == binder.path
    assert {"urlpath": [f"git-pull?{hub.query}"]} == parse_qs(binder.query)
    assert parse_qs(hub.query) == {
        "repo": [repository],
        "targetPath": ["you-notebooks"],
        "urlpath": ["lab/tree/you-notebooks/a%20b/week3.ipynb"],
        "branch": ["2027/spring"],
    }


@pytest.mark.parametrize("name", ["c#.ipynb", "100%.ipynb", "%41 a&b+c?.ipynb", "第 3 週.ipynb"])
def test_binder_link_survives_the_decoding_of_the_loading_page(name: str) -> None:
    link = build_content_links("o", "n", "main", "https://example.org/a/b", name, content_branch="week#3").binder
    # The page applies JavaScript's decodeURI, which leaves the reserved characters encoded.
    query = unquote(re.sub("%(2[346BCF]|3[ABDF]|40)", r"%25\1", urlsplit(link).query))
    pull = parse_qs(urlsplit(parse_qs(query)["urlpath"][0]).query)
    assert (pull["repo"], pull["branch"]) == (["https://example.org/a/b"], ["week#3"])
    assert unquote(urlsplit(pull["urlpath"][0]).path) == f"lab/tree/a-b/{name}"


def test_links_open_the_chosen_edition(capsys: pytest.CaptureFixture[str]) -> None:
    options = ["link", "--owner", "o", "--name", "n", "--lang", "ja", "--tools", "pcs"]
    assert [main([*options, "--lesson", "5"]), main([*options, "--session", Session("bare").to_link()])] == [0, 0]
    lines = capsys.readouterr().out.splitlines()
    assert ["ja-pcs" in line for line in lines] == [True] * 5


def test_lite_link_uses_github_pages_or_custom_site() -> None:
    assert {"path": [LESSON]} == parse_qs(urlsplit(build_launch_links("Some-One", "hasim", "main", LESSON).lite).query)
    assert urlsplit(build_launch_links("Some-One", "hasim", "main", LESSON).lite).netloc.startswith("some-one.")
    there = build_launch_links("o", "n", "main", LESSON, site="http://127.0.0.1:8000/")
    assert f"http://127.0.0.1:8000/lab/index.html?path={LESSON}" == there.lite
    assert "" == there.hub


@pytest.mark.parametrize(
    "wrong",
    [
        {"owner": ""},
        {"owner": "a/b"},
        {"name": "x y"},
        {"branch": ""},
        {"branch": "a b"},
        {"branch": "../x"},
        {"hub": "hub.example.org"},
        {"hub": "https://hub.example.org/?x=1"},
        {"site": "ftp://x"},
    ],
)
def test_invalid_link_component_is_rejected(wrong: dict[str, str]) -> None:
    given = {"owner": "o", "name": "n", "branch": "main", "hub": "", "site": ""} | wrong
    with pytest.raises(LaunchLinkError):
        build_launch_links(given["owner"], given["name"], given["branch"], LESSON, hub=given["hub"], site=given["site"])


def test_badges_and_site_links_require_repository_address(tmp_path: Path) -> None:
    for name in publisher.FILES:
        shutil.copy(ROOT / name, tmp_path)
    for given in (("Some-One", "my.hasim"), ("else", "my"), PLACEHOLDER):
        publisher.rename(*given, tmp_path)
        project, citation, *readmes = ((tmp_path / name).read_text(encoding="utf-8") for name in publisher.FILES)
        assert given == find_repository(project) == publisher.publisher(tmp_path)
        is_set = given != PLACEHOLDER
        assert re.findall(r"(?m)^url: (.*)", citation) == ([build_pages_url(*given)] if is_set else [])
        for lang, readme in zip(("en", "ja"), readmes, strict=True):
            links = build_launch_links(*given, "main", f"{lang}/01-failover.ipynb")
            assert re.findall(r"\)\]\((http\S+)\)", readme) == ([links.lite, links.binder] if is_set else [])
            assert not re.search(r"<a (?![^>]*href=)", readme)
            pages = dict(re.findall(r'<(?:a|span) data-page="(.*?)"(?: href="(.*?)")?>', readme))
            assert pages == {page: f"{build_pages_url(*given)}{page}.html" if is_set else "" for page in pages}
            assert all((ROOT / "docs" / f"{page}.md").exists() for page in pages)
    assert PLACEHOLDER == find_repository("no link here")


def test_link_command_prints_one_line_per_service(capsys: pytest.CaptureFixture[str]) -> None:
    query = ["link", "--owner", "o", "--name", "n", "--lesson", "5", "--lang", "ja", "--hub", "https://hub.example.org"]
    assert 0 == main(query)
    expected = build_launch_links("o", "n", "main", LESSON, hub="https://hub.example.org")
    assert list(expected) == [line.split()[-1] for line in capsys.readouterr().out.splitlines()]
    assert 0 == main(["link", "--owner", "o", "--name", "n"])
    assert 2 == len(capsys.readouterr().out.splitlines())


@pytest.mark.parametrize(
    "wrong",
    [
        ["--lesson", "99"],
        ["--owner", "a b"],
        ["--hub", "x"],
        ["--colour", "red"],
        ["--lesson", "mine.ipynb"],
        ["--content-repo", "you/lessons"],
        ["--content-repo", "https://example.org/a", "--lesson", "mine.md"],
    ],
)
def test_link_command_reports_invalid_argument(wrong: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert 64 == main(["link", "--owner", "o", "--name", "n", *wrong])
    output = capsys.readouterr()
    assert "" == output.out
    assert wrong[-1] in output.err


def test_missing_owner_prints_placeholder_and_hint(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    # Simulate an unpublished clone, which has no repository owner.
    monkeypatch.setattr("hasim.cli.link.read_text", lambda path: "")
    assert 0 == main(["link"])
    output = capsys.readouterr()
    assert "OWNER/NAME" in output.out
    assert "--owner" in output.err
