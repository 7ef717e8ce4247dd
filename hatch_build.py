"""Build hook that compiles the message catalogs and, on request, the scheduler (see docs/how-to/deploy.md)."""

import os
import runpy
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

USE_MYPYC = os.environ.get("HATCH_BUILD_HOOKS_ENABLE") in ("1", "true")


class CompileHook(BuildHookInterface):
    """Add compiled files to the wheel without writing to the source tree."""

    def dependencies(self) -> list[str]:
        """Require mypyc only if the scheduler is compiled."""
        return ["mypy[mypyc]>=2.5"] if USE_MYPYC else []

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile into a temporary directory and include the results."""
        self.build_dir = TemporaryDirectory()
        output = Path(self.build_dir.name, "lib")
        if version != "editable":  # An editable install compiles its catalogs on first use.
            compile_catalogs(Path(self.root), output)
        if USE_MYPYC:
            compile_scheduler(Path(self.build_dir.name), output)
            build_data.update(pure_python=False, infer_tag=True)
        files = [path for path in output.rglob("*") if path.is_file()]
        build_data["force_include"].update({str(path): path.relative_to(output).as_posix() for path in files})

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the temporary directory."""
        self.build_dir.cleanup()


def compile_catalogs(root: Path, output: Path) -> None:
    """Compile every ``.po`` file to the corresponding path below `output`."""
    catalog = runpy.run_path(str(root / "hasim" / "i18n" / "catalog.py"))
    for po_file in catalog["PO_FILES"].values():
        mo_file = output / catalog["get_mo_path"](po_file).relative_to(root)
        mo_file.parent.mkdir(parents=True)
        mo_file.write_bytes(catalog["compile_catalog"](po_file))


def compile_scheduler(work: Path, output: Path) -> None:
    """Compile the scheduler to extension modules, which Python prefers to the source files beside them."""
    from mypyc.build import mypycify
    from setuptools import Distribution

    modules = [*Path("hasim/cib").glob("*.py"), *Path("hasim/core/scheduler").rglob("*.py")]
    options = ["--config-file=", "--follow-imports=skip", "--ignore-missing-imports", f"--cache-dir={work}/cache"]
    level = os.environ.get("MYPYC_OPT_LEVEL", "1")
    extensions = mypycify(
        [*options, *sorted(map(str, modules))], opt_level=level, debug_level="0", target_dir=f"{work}/c"
    )
    command = Distribution({"name": "hasim", "ext_modules": extensions}).get_command_obj("build_ext")
    command.build_lib, command.build_temp = str(output), f"{work}/objects"
    command.ensure_finalized()
    command.run()
