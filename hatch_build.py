"""Compiles the scheduler, for a wheel that decides in half the time. Only done when asked for: see docs/ways-in.md."""

import os
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from mypyc.build import mypycify
from setuptools import Distribution


class Compiled(BuildHookInterface):
    """Puts a compiled module beside each module of the scheduler; Python then takes the compiled one."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile in a folder of its own, so that nothing compiled stays in the source tree."""
        self.folder = TemporaryDirectory()
        made = Path(self.folder.name)
        modules = [*Path("hasim/cib").glob("*.py"), *Path("hasim/pacemaker/scheduler").rglob("*.py")]
        options = ["--config-file=", "--follow-imports=skip", "--ignore-missing-imports", f"--cache-dir={made}/cache"]
        level = os.environ.get("MYPYC_OPT_LEVEL", "1")
        extensions = mypycify(
            [*options, *sorted(map(str, modules))], opt_level=level, debug_level="0", target_dir=f"{made}/c"
        )
        command = Distribution({"name": "hasim", "ext_modules": extensions}).get_command_obj("build_ext")
        command.build_lib, command.build_temp = f"{made}/lib", f"{made}/objects"
        command.ensure_finalized()
        command.run()
        built = [path for path in (made / "lib").rglob("*") if path.is_file()]
        build_data["force_include"].update({str(path): path.relative_to(made / "lib").as_posix() for path in built})
        build_data.update(pure_python=False, infer_tag=True)

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the folder."""
        self.folder.cleanup()
