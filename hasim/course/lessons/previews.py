"""The saved outputs that make a lesson readable without a kernel. ``python -m docs.lessons`` writes them.

They are only for readers of the repository. The wheel and a learner's copy omit them, and the extension removes them
from a notebook that it opens. The build hook runs this file on its own, so it must not import hasim.
"""

from typing import Any, Final

PREVIEW_KEY: Final = "hasim_preview"
"""The metadata key that marks an output as a preview."""


def is_preview(output: Any) -> bool:
    """Return whether an output is a preview, rather than a result of running its cell."""
    return PREVIEW_KEY in output.get("metadata", {})


def remove_previews(notebook: Any) -> Any:
    """Remove the previews from a parsed notebook, and return it."""
    for cell in notebook["cells"]:
        if "outputs" in cell:
            cell["outputs"] = [output for output in cell["outputs"] if not is_preview(output)]
    return notebook
