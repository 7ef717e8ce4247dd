"""Installation of the front-end extensions for a user whose Jupyter runs in another environment than the kernel."""

from importlib.metadata import distributions
from pathlib import Path
from typing import Final

from IPython.core.error import UsageError

from hasim.course.lessons.notebooks import language
from hasim.host_files import write_bytes
from hasim.i18n import translate
from hasim.lab import kernel

INSTALL_COMMAND: Final = "import hasim.lab; hasim.lab.install_extensions()"
"""Python rather than a shell command, because the kernel's environment is often not on ``PATH``."""
PACKAGES: Final = ("jupyterlab_widgets", "widgetsnbextension", "anywidget", "hasim")


def install_extensions() -> None:
    """Install the Jupyter extensions of hasim, anywidget, and ipywidgets for the current user.

    Call this in a notebook if hasim is installed only in the kernel's environment. Then restart the kernel and reload
    the page. It copies the extensions to your own Jupyter folders, so it needs no administrator and no network. Call it
    again after you upgrade one of these packages.

    Raises
    ------
    IPython.core.error.UsageError
        If a package was installed without its extension, or if a file cannot be copied.

    Examples
    --------
    >>> from hasim.lab import install_extensions
    >>> install_extensions()  # doctest: +SKIP
    """
    from jupyter_core.paths import jupyter_config_dir, jupyter_data_dir

    lang = kernel.CURRENT.session.lang if kernel.CURRENT.session else language()
    data_folder = Path(jupyter_data_dir())
    targets: dict[Path, Path] = {}
    for package in PACKAGES:
        files = _map_files(package, "share/jupyter/", data_folder)
        if not files:
            raise UsageError(translate("extensions.not_found", lang, package=package))
        targets |= files
        # nbclassic loads only the extensions that these files enable.
        targets |= _map_files(package, "etc/jupyter/nbconfig/", Path(jupyter_config_dir(), "nbconfig"))
    try:
        for source, target in targets.items():
            target.parent.mkdir(parents=True, exist_ok=True)
            write_bytes(str(target), source.read_bytes())  # After `pip install --user`, they are the same file.
    except OSError as error:
        raise UsageError(translate("extensions.failed", lang, error=error)) from None
    print(translate("extensions.installed", lang, folder=data_folder))


def _map_files(package: str, prefix: str, folder: Path) -> dict[Path, Path]:
    """Map each file that a package has installed below `prefix` to the corresponding path in `folder`.

    With the prefix "share/jupyter/", "../../share/jupyter/labextensions/x.js" maps to "labextensions/x.js" in `folder`.
    """
    files = next((distribution.files for distribution in distributions(name=package)), None)
    targets: dict[Path, Path] = {}
    for file in files or ():
        _, _, relative_path = file.as_posix().partition(prefix)
        if relative_path:
            targets[Path(file.locate())] = folder / relative_path
    return targets
