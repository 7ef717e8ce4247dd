"""Build hook that compiles the message catalogs and adds the notebooks."""

import json
import runpy
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class CompileHook(BuildHookInterface):
    """Add compiled files to the wheel without writing to the source tree."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile into a temporary directory and include the results."""
        self.build_dir = TemporaryDirectory()
        output = Path(self.build_dir.name)
        if version != "editable":  # An editable install compiles its catalogs on first use.
            compile_catalogs(Path(self.root), output)
            copy_notebooks(Path(self.root), output / "hasim" / "_notebooks")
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


def copy_notebooks(root: Path, output: Path) -> None:
    """Copy the lessons and the tour to `output`, without the results that they show in the repository."""
    remove_previews = runpy.run_path(str(root / "hasim" / "course" / "lessons" / "previews.py"))["remove_previews"]
    folder = root / "notebooks"
    tours = list(folder.glob("tour*.ipynb"))
    for source in [*tours, *folder.glob("[a-z]*/[0-9][0-9]-*.ipynb")]:
        notebook = remove_previews(json.loads(source.read_bytes()))
        for cell in notebook["cells"]:
            if source in tours and cell["cell_type"] == "code":
                cell.update(outputs=[], execution_count=None)
        notebook["metadata"].pop("widgets", None)
        target = output / source.relative_to(folder)
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(json.dumps(notebook, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")
