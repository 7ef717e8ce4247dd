"""Keep Jupyter's own files from following the symbolic links in a stranger's folder.

A lesson is saved without a click, and each save also writes a temporary copy and a checkpoint beside the notebook.
"""

from pathlib import Path
from typing import Any

from jupyter_core.paths import jupyter_runtime_dir
from jupyter_server.services.contents.filecheckpoints import AsyncFileCheckpoints

OPTIONS = (
    f"--FileContentsManager.pre_save_hook={__name__}.remove_linked_copy",
    f"--AsyncFileContentsManager.checkpoints_class={__name__}.LocalCheckpoints",
)
"""The command-line options that make a Jupyter server use this module."""


def remove_linked_copy(path: str, contents_manager: Any, **_: object) -> None:
    """Remove a link in the place of the copy that Jupyter keeps while it saves a file."""
    file = Path(contents_manager.root_dir, path.strip("/")).resolve()
    copy = file.with_name(f".~{file.name}")  # Jupyter has no public function for this name, so a test checks it.
    if copy.is_symlink():
        copy.unlink()


class LocalCheckpoints(AsyncFileCheckpoints):
    """Checkpoints that go to Jupyter's runtime folder if their usual place is a link."""

    def checkpoint_path(self, checkpoint_id: str, path: str) -> str:
        """Return the file of a checkpoint."""
        file = Path(super().checkpoint_path(checkpoint_id, path))  # type: ignore[no-untyped-call]
        is_linked = file.is_symlink() or file.parent.is_symlink()
        return str(Path(jupyter_runtime_dir(), file.name) if is_linked else file)
