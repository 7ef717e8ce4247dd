"""`crm_diff`: prints the differences between two configurations, or applies a patch to a configuration."""

from __future__ import annotations

from hasim.core.cib import CibError, Element, Unsupported, parse_xml, write_xml
from hasim.core.cib.edits.patchset import PatchError, apply_patchset, create_patchset, source_version, versioned_digest
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program

TOOL = load_tool("crm_diff")
_EXIT_DATA_ERROR = 65
_VERSION_2 = (3, 0, 9)
"""The first feature set that uses version 2 of the patch format."""


class _InputError(Exception):
    """Raised when an input is missing or is not valid XML."""


@tool_program(TOOL)
def crm_diff(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Print the differences and return 1 if there are any. With -p, print the patched document."""
    try:
        old = _read_input(context, parsed, "first", "original", "original-string", stdin="stdin" in parsed)
        new = _read_input(context, parsed, "second", "patch" if "patch" in parsed else "new", "new-string")
    except _InputError as error:
        return context.fail(f"Could not parse the {error} XML fragment", _EXIT_DATA_ERROR)
    if "patch" in parsed:
        return _patch(context, old, new)
    patch = _compare(old, new, parsed)
    if patch is None:
        return 0
    context.out(write_xml(patch, builtin_writer=True))
    return 1


def _read_input(
    context: ProgramContext, parsed: ParsedArgs, which: str, file: str, text: str, *, stdin: bool = False
) -> Element:
    try:
        if text in parsed:
            return parse_xml(parsed.get(text))
        if stdin:
            return parse_xml(context.stdin)
        return parse_xml(context.files.read(context.resolve_path(parsed.get(file))))
    except (OSError, CibError):
        raise _InputError(which) from None


def _compare(old: Element, new: Element, parsed: ParsedArgs) -> Element | None:
    release = tuple(int(part) for part in (old.get("crm_feature_set") or "0").split(".") if part.isdecimal())
    if release < _VERSION_2 and old != new:
        raise Unsupported("comparing CIBs with a feature set older than 3.0.9", old.tag, "")
    patch = create_patchset(old, new, versions="no-version" not in parsed)
    if patch is None or "cib" not in parsed:
        return patch
    return patch.with_attributes({"digest": versioned_digest(new)})


def _patch(context: ProgramContext, old: Element, patch: Element) -> int:
    wanted = source_version(patch)
    try:
        if wanted is not None and wanted != _get_version(old):
            raise PatchError("version")
        context.out(write_xml(apply_patchset(old, patch), builtin_writer=True))
    except PatchError:
        return context.fail("Could not apply patch: Application of update diff failed", 1)
    return 0


def _get_version(root: Element) -> tuple[int, int, int]:
    admin_epoch, epoch, num_updates = (int(root.get(name) or 0) for name in ("admin_epoch", "epoch", "num_updates"))
    return admin_epoch, epoch, num_updates
