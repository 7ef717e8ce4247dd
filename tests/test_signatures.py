"""Tests that signatures can be shown, although some annotations name libraries that are imported on demand."""

import importlib
import inspect
import pkgutil

import hasim


def test_every_signature_can_be_inspected() -> None:
    names = [module.name for module in pkgutil.walk_packages(hasim.__path__, "hasim.")]
    unresolved = []
    for name in names:
        if name.endswith("__main__"):
            continue
        members = list(vars(importlib.import_module(name)).values())
        for cls in list(filter(inspect.isclass, members)):
            members += vars(cls).values()
        for function in filter(inspect.isfunction, members):
            if function.__module__ != name:
                continue
            try:
                inspect.signature(function)
            except NameError:
                unresolved.append(f"{name}.{function.__qualname__}")
    assert unresolved == []
