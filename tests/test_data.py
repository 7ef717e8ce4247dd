"""Tests for the package's data files."""

import re
import tomllib
from pathlib import Path

import pytest

import hasim.data
from hasim.core.cib import Dialect
from hasim.data import load_toml, split_toml
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, PROFILES
from hasim.simulator.linux.packages.catalog import get_catalog

ROOTFS = Path(hasim.data.__file__).with_name("rootfs")


@pytest.mark.parametrize(
    "file",
    ["agent_checks", "agents", "options", "parameter_help", "pcs", "results", "schema", "texts", "tools", "verbs"],
)
def test_split_toml_tables_match_complete_file(file: str) -> None:
    assert {name: tomllib.loads(body) for name, body in split_toml(file).items()} == load_toml(file)


def test_required_and_unique_parameters_are_declared() -> None:
    for name, table in load_toml("agents").items():
        assert {*table.get("required", ()), *table.get("unique", ())} <= set(table["parameters"]), name


def test_every_parameter_of_a_described_agent_has_a_description() -> None:
    descriptions = load_toml("parameter_help")
    for name, table in load_toml("agents").items():
        if described := descriptions.get(name.rpartition(":")[2]):
            assert set(table["parameters"]) <= set(described), name


@pytest.mark.slow
def test_placeholders_in_packaged_files_are_substituted() -> None:
    catalogs = [get_catalog(dialect, os) for dialect in Dialect for os in (DEFAULT_PROFILE, *PROFILES.values())]
    texts = {text for catalog in catalogs for package in catalog for text in package.files.values()}
    assert set(re.findall(r"@[A-Z_]+@", "".join(texts))) == {"@HOSTNAME@"}


def test_rootfs_names_are_portable() -> None:
    paths = list(ROOTFS.rglob("*"))
    assert len({str(path).lower() for path in paths}) == len(paths)
    for path in paths:
        assert re.fullmatch(r"[\w.-]*\w", path.name), path
        assert not re.match(r"(aux|con|nul|prn|com\d|lpt\d)(\.|$)", path.name.lower()), path
        # The JupyterLite build drops test directories and these suffixes.
        assert not re.search(r"^tests?$|\.(c|pyi?|so)$", path.name), path
        assert not path.is_symlink()
