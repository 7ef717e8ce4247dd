"""The names that the API reference must document."""

from importlib import import_module

PUBLIC_MODULES = (
    "session",
    "cluster",
    "lab",
    "course",
    "importers",
    "analysis",
    "explain",
    "explain.remedies",
    "views.animation",
    "simulator.stack.agents",
    "core.scheduler",
)


def list_public_names() -> list[str]:
    """Return the qualified names that the public packages export."""
    return [f"hasim.{module}.{name}" for module in PUBLIC_MODULES for name in import_module(f"hasim.{module}").__all__]
