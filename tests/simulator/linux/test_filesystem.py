"""Tests for the immutable file system."""

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.simulator.linux.filesystem import FileContent, FileEntry, FileSystem, FileType


@pytest.mark.slow
@given(st.lists(st.text(max_size=20), max_size=60))
def test_appended_content_equals_joined_text(pieces: list[str]) -> None:
    content = FileContent()
    for piece in pieces:
        content = content.append(piece)
    assert "".join(pieces) == str(content)
    assert content == FileContent(("".join(pieces),))


@pytest.mark.parametrize("follow", [True, False])
def test_find_agrees_with_get_entry(follow: bool) -> None:
    files = FileSystem().mkdir("/d").write("/d/f", "x").write("/f", "y")
    for link, target in {"/l": "d", "/d/l": "../f", "/d/gone": "none"}.items():
        files = files.put(link, FileEntry(FileType.LINK, target=target))
    names = ("", ".", "..", "d", "f", "l", "gone", "none")
    for parts in product(names, repeat=4):
        for path in ("/".join(parts), "/".join(parts[:3]), "/".join(parts[:2])):
            try:
                expected = files.get_entry(path, follow=follow)
            except OSError:
                expected = None
            assert files.find(path, follow=follow) is expected, path


def test_repeated_appends_copy_few_pieces() -> None:
    """Appending stays cheap and leaves the previous content unchanged."""
    content = FileContent()
    for number in range(10_000):
        before, content = content, content.append(f"line {number:05d}\n")
    assert len(content.pieces) <= 50
    assert str(content) == "".join(f"line {number:05d}\n" for number in range(10_000))
    assert len(content) == len(before) + 11


def test_write_does_not_modify_original() -> None:
    old = FileSystem().mkdir("/etc").write("/etc/a", "1")
    new = old.write("/etc/a", "2").write("/etc/b", "3")
    assert ("1", False, "2") == (old.read("/etc/a"), old.exists("/etc/b"), new.read("/etc/a"))


def test_intermediate_and_final_symlinks_are_followed() -> None:
    """Cover an intermediate link, a relative link, and a link whose target does not exist yet."""
    files = FileSystem().mkdir("/run").mkdir("/var").link("/var/run", "../run").mkdir("/run/httpd")
    files = files.mkdir("/etc").link("/etc/pid", "/var/run/httpd/pid")
    files = files.write("/etc/pid", "42")
    assert ("42", "/run/httpd/pid") == (files.read("/run/httpd/pid"), files.resolve("/etc/pid"))


@pytest.mark.parametrize(
    ("path", "words"),
    [
        ("/none", "No such file or directory"),
        ("/none/deeper", "No such file or directory"),
        ("/file/deeper", "Not a directory"),
        ("/dir", "Is a directory"),
        ("/loop", "Too many levels of symbolic links"),
    ],
)
def test_read_error_uses_linux_message(path: str, words: str) -> None:
    files = FileSystem().write("/file", "x").mkdir("/dir").link("/loop", "/loop")
    with pytest.raises(OSError, match=words):
        files.read(path)


def test_directory_is_renamed_and_removed_with_contents() -> None:
    """A non-empty directory can be removed only with `remove_tree`."""
    files = FileSystem().mkdir("/a").mkdir("/a/b").write("/a/b/c", "x").rename("/a", "/z")
    assert ("x", False) == (files.read("/z/b/c"), files.exists("/a"))
    with pytest.raises(OSError, match="not empty"):
        files.remove("/z")
    assert ["/"] == list(files.remove_tree("/z").entries)


def test_dev_null_discards_writes() -> None:
    files = FileSystem().mkdir("/dev").put("/dev/null", FileEntry(FileType.DEVICE)).write("/dev/null", "gone")
    assert ("", FileType.DEVICE) == (files.read("/dev/null"), files.get_entry("/dev/null").kind)


def test_has_same_entries_ignores_excluded_directories() -> None:
    """Added, removed, and modified files count as differences outside the excluded directories."""
    files = FileSystem().mkdir("/etc").mkdir("/run").write("/etc/conf", "x").write("/run/a", "1")
    assert files.has_same_entries(files)
    assert files.has_same_entries(files.write("/run/a", "2").write("/run/b", "3"), "/run/", "/var/log/")
    assert files.has_same_entries(files.remove("/run/a"), "/run/")
    assert not files.has_same_entries(files.remove("/run/a"))
    for other in (files.write("/etc/conf", "y"), files.write("/etc/more", ""), files.remove("/etc/conf")):
        assert not files.has_same_entries(other, "/run/")
        assert not other.has_same_entries(files, "/run/")
