"""Tests that signatures can be shown, although some annotations name libraries that are imported on demand."""

import importlib
import inspect
import pkgutil
import pydoc
from collections.abc import Callable, Iterator
from functools import cached_property

import pytest
from IPython.core.interactiveshell import InteractiveShell
from IPython.core.oinspect import Inspector

import hasim
from tests.support.public_names import list_public_names


def iter_functions(value: object) -> Iterator[Callable[..., object]]:
    """Yield a function without its decorators, or the methods and property getters that a class defines."""
    for member in list(vars(value).values()) if inspect.isclass(value) else [value]:
        if isinstance(member, property):
            member = member.fget
        elif isinstance(member, cached_property):
            member = member.func
        if inspect.isfunction(function := inspect.unwrap(member)):
            yield function


def test_every_signature_can_be_inspected() -> None:
    names = [module.name for module in pkgutil.walk_packages(hasim.__path__, "hasim.")]
    unresolved = []
    for name in names:
        if name.endswith("__main__"):
            continue
        for value in list(vars(importlib.import_module(name)).values()):
            if getattr(value, "__module__", "") != name:
                continue
            for function in iter_functions(value):
                try:
                    inspect.signature(function)
                except NameError, TypeError:
                    unresolved.append(f"{name}.{function.__qualname__}")
    assert unresolved == []


def test_shift_tab_shows_the_parameters_of_plot() -> None:
    shell = InteractiveShell(user_ns={"cluster": hasim.Cluster(2)})
    assert "figsize" in shell.object_inspect("cluster.plot")["definition"]


def test_copy_of_a_session_plots_itself() -> None:
    session = hasim.Session("tutorial")
    assert session.plot is not session.fork().plot


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:Widget.* is deprecated")  # help() reads every attribute that a class inherits.
def test_help_and_shift_tab_show_every_public_signature() -> None:
    inspector = Inspector(theme_name="nocolor")
    for name in [*list_public_names(), *(f"hasim.{name}" for name in hasim.__all__)]:
        value = pkgutil.resolve_name(name)
        if not callable(value):
            continue
        page = pydoc.render_doc(value, renderer=pydoc.plaintext)
        # A class such as an exception may have only a built-in constructor, without a signature.
        if inspect.isfunction(value) or inspect.isfunction(value.__init__):
            info = inspector.info(value, name)
            tooltip = info["definition"] or info["init_definition"]
            for parameter in inspect.signature(value).parameters:
                assert parameter in page, name
                assert parameter in tooltip, name
